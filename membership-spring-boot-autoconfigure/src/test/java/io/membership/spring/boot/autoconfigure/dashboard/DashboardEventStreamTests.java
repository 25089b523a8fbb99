package io.membership.spring.boot.autoconfigure.dashboard;

import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.membership.spring.boot.history.MembershipHistory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for {@link DashboardEventStream}, without a server.
 */
class DashboardEventStreamTests {

	private final StubCluster cluster = new StubCluster();

	private final DashboardEventStream feed = new DashboardEventStream(this.cluster.membership(), "shop",
			new MembershipHistory(10, Clock.systemUTC(), (_) -> null), new MembershipDashboardProperties(),
			new SseFrameBuffer(256, 1024 * 1024));

	@BeforeEach
	void start() {
		this.feed.start();
	}

	@AfterEach
	void stop() {
		this.feed.stop();
		this.cluster.close();
	}

	/**
	 * An application can leave the cluster and keep running. Its dashboard must then stop
	 * showing the other members.
	 */
	@Test
	@Tag("slow")
	void clearsOtherMembersWhenThisNodeLeaves() {
		this.cluster.grow(3);
		RecordingClient client = this.feed.open(null, RecordingClient::new).orElseThrow();
		client.writePending();
		assertThat(client.frames).first().asString().contains("\"uri\":\"" + StubCluster.uri(2));
		this.cluster.leave(StubCluster.SELF);
		await().untilAsserted(() -> assertThat(client.frames).last()
			.asString()
			.contains("event: state", "\"status\":\"left\"")
			.doesNotContain("\"uri\":\"" + StubCluster.uri(2)));
	}

	@Test
	void clientThatHasMissedNothingGetsAHeartbeatAtOnce() {
		RecordingClient first = this.feed.open(null, RecordingClient::new).orElseThrow();
		first.writePending();

		// A further change can be published between the two connections
		await().untilAsserted(() -> {
			String lastId = first.lastEventId();
			RecordingClient resumed = this.feed.open(lastId, RecordingClient::new).orElseThrow();
			resumed.writePending();
			this.feed.removeClient(resumed);
			assertThat(resumed.frames).first().asString().contains("event: beat");
		});
	}

	private final class RecordingClient extends DashboardClient {

		private final List<String> frames = new CopyOnWriteArrayList<>();

		private RecordingClient(SseFrameCursor cursor) {
			super(DashboardEventStreamTests.this.feed, cursor);
		}

		private String lastEventId() {
			return String.join("", this.frames)
				.lines()
				.filter((line) -> line.startsWith("id: "))
				.toList()
				.getLast()
				.substring("id: ".length());
		}

		@Override
		void write() {
			for (byte[] frame = nextFrame(); frame != null; frame = nextFrame()) {
				this.frames.add(new String(frame, StandardCharsets.US_ASCII));
			}
		}

		@Override
		void complete() {
			// There is no connection to close
		}

	}

}
