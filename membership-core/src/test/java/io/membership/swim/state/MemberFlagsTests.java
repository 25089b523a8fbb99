package io.membership.swim.state;

import java.time.Duration;
import java.util.List;

import io.membership.MembershipOptions;
import io.membership.swim.NoOpListeners;
import io.membership.swim.SwimTestData;
import io.membership.swim.VirtualEnvironment;
import org.junit.jupiter.api.Test;

import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link MemberFlags}, mainly the flag for a member whose packets cannot be
 * decrypted.
 */
class MemberFlagsTests {

	private static final Duration SECOND = Duration.ofSeconds(1);

	private final MemberTable table = NoOpListeners
		.fixture(VirtualEnvironment.isolated(), () -> MembershipOptions.DEFAULTS, uri(1))
		.table();

	MemberFlagsTests() {
		this.table.apply(SwimTestData.alive(2).withPayload(SwimTestData.EMPTY), SwimTestData.EVIDENCE);
	}

	@Test
	void unreadableFlagIsInitiallyClear() {
		assertThat(this.table.flags(uri(2)).isNonDecryptable(0, SECOND)).isFalse();
	}

	@Test
	void unreadableFlagExpires() {
		this.table.updateFlags(uri(2), (notes) -> notes.setNonDecryptableNanos(5L));
		assertThat(this.table.flags(uri(2)).isNonDecryptable(5 + SECOND.toNanos(), SECOND)).isTrue();
		assertThat(this.table.flags(uri(2)).isNonDecryptable(6 + SECOND.toNanos(), SECOND)).isFalse();
		assertThat(this.table.flags(uri(3)).isNonDecryptable(5, SECOND)).isFalse();
	}

	@Test
	void latestUnreadablePacketRestartsTheExpiry() {
		this.table.updateFlags(uri(2), (notes) -> notes.setNonDecryptableNanos(5L));
		this.table.updateFlags(uri(2), (notes) -> notes.setNonDecryptableNanos(10L));
		assertThat(this.table.flags(uri(2)).isNonDecryptable(10 + SECOND.toNanos(), SECOND)).isTrue();
	}

	@Test
	void removalClearsTheFlags() {
		this.table.updateFlags(uri(2), (notes) -> notes.setNonDecryptableNanos(5L));
		this.table.remove(uri(2), SwimTestData.EVIDENCE);
		assertThat(this.table.flags(uri(2)).isNonDecryptable(5, SECOND)).isFalse();
	}

	@Test
	void memberStaysStaleWhileOthersAreConfirmedOrRemoved() {
		for (int number = 2; number <= 4; number++) {
			this.table.apply(SwimTestData.alive(number), SwimTestData.EVIDENCE);
			this.table.updateFlags(uri(number), (flags) -> flags.setStale(true));
		}
		this.table.clearStale(uri(2));
		this.table.remove(uri(2), SwimTestData.EVIDENCE);
		this.table.remove(uri(3), SwimTestData.EVIDENCE);
		assertThat(this.table.mayGossipAbout(uri(4))).isFalse();
		this.table.clearStale(uri(4));
		assertThat(this.table.mayGossipAbout(uri(4))).isTrue();
	}

	@Test
	void nonMembersAndClearedFlagsUseNoStorage() {
		this.table.updateFlags(uri(3), (notes) -> notes.setStale(true));
		this.table.updateFlags(uri(2), (notes) -> notes.setStale(true));
		this.table.updateFlags(uri(2), (notes) -> notes.setStale(false));
		assertThat(List.of(this.table.flags(uri(2)), this.table.flags(uri(3)))).containsOnly(MemberFlags.EMPTY);
	}

}
