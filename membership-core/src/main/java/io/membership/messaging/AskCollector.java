package io.membership.messaging;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

import io.membership.AskResult;
import io.membership.MemberUri;
import io.membership.MessageException;
import io.membership.MessageFailure;
import io.membership.Messages;
import org.jspecify.annotations.Nullable;

/** Collects the outcomes of the requests of one {@link Messages#ask}. Thread-safe. */
final class AskCollector {

	static final long MAX_REPLY_BYTES = 64 << 20;

	private final int memberCount;

	private final Consumer<AskResult> onComplete;

	private final Map<MemberUri, byte[]> replies = new HashMap<>();

	private final Map<MemberUri, MessageException> failures = new HashMap<>();

	private long replyBytes;

	AskCollector(int memberCount, Consumer<AskResult> onComplete) {
		this.memberCount = memberCount;
		this.onComplete = onComplete;
		record(() -> {
		});
	}

	PendingRequests.ReplyCallback callbackFor(MemberUri member) {
		return new PendingRequests.ReplyCallback() {

			@Override
			public @Nullable MessageException reserve(int length) {
				return reserveFor(member, length);
			}

			@Override
			public void onReply(byte[] content) {
				record(() -> AskCollector.this.replies.put(member, content));
			}

			@Override
			public void onFailure(MessageException cause) {
				record(() -> AskCollector.this.failures.put(member, cause));
			}

			@Override
			public boolean expects(MessageFailure reason) {
				// A cluster normally has members of other services
				return reason == MessageFailure.NO_HANDLER || reason == MessageFailure.CANNOT_RECEIVE;
			}

		};
	}

	private synchronized @Nullable MessageException reserveFor(MemberUri member, int length) {
		if (this.replyBytes + length > MAX_REPLY_BYTES) {
			return new MessageException(MessageFailure.QUEUE_FULL, "The reply of " + member
					+ " was dropped, because all replies together exceed " + MAX_REPLY_BYTES + " bytes");
		}
		this.replyBytes += length;
		return null;
	}

	private void record(Runnable update) {
		AskResult result;
		synchronized (this) {
			update.run();
			if (this.replies.size() + this.failures.size() < this.memberCount) {
				return;
			}
			result = new AskResult(this.replies, this.failures);
		}
		this.onComplete.accept(result);
	}

}
