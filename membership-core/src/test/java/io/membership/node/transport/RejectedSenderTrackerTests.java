package io.membership.node.transport;

import java.net.InetSocketAddress;
import java.time.Instant;

import io.membership.DropReason;
import io.membership.MemberUri;
import io.membership.Stranger;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link RejectedSenderTracker}.
 */
class RejectedSenderTrackerTests {

	private Instant now = Instant.EPOCH;

	private final RejectedSenderTracker tracker = new RejectedSenderTracker(() -> this.now);

	@Test
	void countsPacketsPerSenderAndListsTheMostRecentFirst() {
		InetSocketAddress address = new InetSocketAddress("127.0.0.9", 3301);
		MemberUri otherClusterMember = MemberUri.of("test-1", 3301);
		this.tracker.recordUnreadable(address, DropReason.UNDECRYPTABLE);
		this.tracker.recordOtherCluster(otherClusterMember, "test");
		this.now = Instant.EPOCH.plusSeconds(5);
		this.tracker.recordUnreadable(address, DropReason.UNDECRYPTABLE);
		assertThat(this.tracker.all()).containsExactly(
				new Stranger(MemberUri.of(address), DropReason.UNDECRYPTABLE, null, 2, this.now),
				new Stranger(otherClusterMember, DropReason.OTHER_CLUSTER, "test", 1, Instant.EPOCH));
		this.now = Instant.EPOCH.plus(RejectedSenderTracker.RETENTION).plusSeconds(1);
		assertThat(this.tracker.all()).extracting(Stranger::uri).containsExactly(MemberUri.of(address));
	}

	@Test
	void floodKeepsOnlyTheMostRecentSenders() {
		for (int port = 1; port <= 1000; port++) {
			this.tracker.recordUnreadable(new InetSocketAddress("127.0.0.9", port), DropReason.MALFORMED);
		}
		assertThat(this.tracker.all()).hasSize(RejectedSenderTracker.MAX_SENDERS)
			.first()
			.extracting((sender) -> sender.uri().port())
			.isEqualTo(1000);
	}

	@Test
	void validPacketRemovesTheSenderAndItsRetryPortsButNotOtherNodesOnItsHost() {
		for (int port : new int[] { 3301, 3301, 3302, 3302, 40_001, 40_002 }) {
			this.tracker.recordUnreadable(new InetSocketAddress("127.0.0.9", port), DropReason.UNDECRYPTABLE);
		}
		this.tracker.recordValid(new InetSocketAddress("127.0.0.9", 3301));
		assertThat(this.tracker.all()).extracting((sender) -> sender.uri().port()).containsExactly(3302);
	}

	@Test
	void memberOfAnotherClusterStaysListedUntilItJoins() {
		InetSocketAddress address = new InetSocketAddress("127.0.0.9", 3301);
		this.tracker.recordOtherCluster(MemberUri.of(address), "test");
		this.tracker.recordValid(address);
		assertThat(this.tracker.all()).hasSize(1);
		this.tracker.recordAlive(MemberUri.of(address), (uri) -> address);
		assertThat(this.tracker.all()).isEmpty();
	}

}
