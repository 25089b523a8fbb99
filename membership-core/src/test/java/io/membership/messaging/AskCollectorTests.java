package io.membership.messaging;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.membership.AskResult;
import io.membership.MemberUri;
import io.membership.MessageFailure;
import io.membership.Messages;
import io.membership.messaging.Frame.ReplyStatus;
import io.membership.test.CapturedLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the limit on the replies to one ask. */
class AskCollectorTests {

	@RegisterExtension
	final CapturedLog log = new CapturedLog(MessageCounters.class).onTestThread();

	private final MessageThread thread = ScriptedConnection.startThread();

	@AfterEach
	void stop() {
		this.thread.close();
	}

	@Test
	void replyAboveTheLimitIsCountedAndLogged() {
		MessageCounters counters = new MessageCounters(() -> 0);
		PendingRequests requests = new PendingRequests(this.thread, counters, () -> 0);
		List<AskResult> results = new ArrayList<>();
		AskCollector collector = new AskCollector(17, results::add);
		for (int port = 1; port <= 17; port++) {
			MemberUri member = MemberUri.parse("a:" + port);
			PendingRequests.Request request = requests.start(member, "t", 1_000_000_000, MessageTransport::notRunning,
					collector.callbackFor(member));
			if (request.admit(ReplyStatus.OK, Messages.MAX_CONTENT_BYTES)) {
				request.complete(ReplyStatus.OK, new byte[0]);
			}
		}
		assertThat(results.get(0).failures()).containsOnlyKeys(MemberUri.parse("a:17"));
		assertThat(counters.snapshot(0, 0).failures()).isEqualTo(Map.of(MessageFailure.QUEUE_FULL, 1L));
		assertThat(this.log.warnings()).singleElement().asString().contains("The reply of a:17 was dropped");
	}

}
