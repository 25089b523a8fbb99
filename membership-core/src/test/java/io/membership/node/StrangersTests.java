package io.membership.node;

import java.net.InetSocketAddress;
import java.time.Instant;

import io.membership.DropReason;
import io.membership.MemberUri;
import io.membership.Stranger;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link Strangers}.
 */
class StrangersTests {

	private Instant now = Instant.EPOCH;

	private final Strangers strangers = new Strangers(() -> this.now);

	@Test
	void countsPacketsPerSenderAndListsTheMostRecentFirst() {
		InetSocketAddress address = new InetSocketAddress("127.0.0.9", 3301);
		MemberUri foreigner = MemberUri.of("test-1", 3301);
		this.strangers.unreadable(address, DropReason.UNDECRYPTABLE);
		this.strangers.foreign(foreigner, "test");
		this.now = Instant.EPOCH.plusSeconds(5);
		this.strangers.unreadable(address, DropReason.UNDECRYPTABLE);
		assertThat(this.strangers.all()).containsExactly(
				new Stranger(MemberUri.of(address), DropReason.UNDECRYPTABLE, null, 2, this.now),
				new Stranger(foreigner, DropReason.OTHER_CLUSTER, "test", 1, Instant.EPOCH));
		this.now = Instant.EPOCH.plus(Strangers.MEMORY).plusSeconds(1);
		assertThat(this.strangers.all()).extracting(Stranger::uri).containsExactly(MemberUri.of(address));
	}

	@Test
	void floodKeepsOnlyTheMostRecentSenders() {
		for (int port = 1; port <= 1000; port++) {
			this.strangers.unreadable(new InetSocketAddress("127.0.0.9", port), DropReason.MALFORMED);
		}
		assertThat(this.strangers.all()).hasSize(Strangers.MOST).first().extracting("uri.port").isEqualTo(1000);
	}

	@Test
	void validPacketRemovesTheSenderAndItsRetryPortsButNotOtherNodesOnItsHost() {
		for (int port : new int[] { 3301, 3301, 3302, 3302, 40_001, 40_002 }) {
			this.strangers.unreadable(new InetSocketAddress("127.0.0.9", port), DropReason.UNDECRYPTABLE);
		}
		this.strangers.understood(new InetSocketAddress("127.0.0.9", 3301));
		assertThat(this.strangers.all()).extracting("uri.port").containsExactly(3302);
	}

	@Test
	void memberOfAnotherClusterStaysListedUntilItJoins() {
		InetSocketAddress address = new InetSocketAddress("127.0.0.9", 3301);
		this.strangers.foreign(MemberUri.of(address), "test");
		this.strangers.understood(address);
		assertThat(this.strangers.all()).hasSize(1);
		this.strangers.joined(MemberUri.of(address), (uri) -> address);
		assertThat(this.strangers.all()).isEmpty();
	}

}
