package io.membership.swim.sync;

import java.time.Duration;

import io.membership.MembershipOptions;
import io.membership.packet.Message.Capability;
import io.membership.swim.NoOpListeners;
import io.membership.swim.ProtocolFixture;
import io.membership.swim.VirtualEnvironment;
import io.membership.swim.state.MemberTable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.membership.swim.SwimTestData.EVIDENCE;
import static io.membership.swim.SwimTestData.alive;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

/**
 * Tests for {@link MemberListDivergenceTracker}.
 */
class MemberListDivergenceTrackerTests {

	private final VirtualEnvironment environment = VirtualEnvironment.isolated();

	private final ProtocolFixture context = NoOpListeners.fixture(this.environment, () -> MembershipOptions.REFERENCE,
			uri(1));

	private final MemberTable table = this.context.table();

	private final MemberListDivergenceTracker divergence = this.context
		.newDivergenceTracker(this.context.newPushPullExchange());

	@BeforeEach
	void settle() {
		this.table.apply(alive(1), EVIDENCE);
		this.table.apply(alive(2), EVIDENCE);
		this.table.apply(alive(3), EVIDENCE);
		recordAck(2);
		this.divergence.recordDigest(uri(2), true);
		advanceSeconds(10);
	}

	private void recordAck(int number) {
		this.table.updateMeasurements(uri(number), Capability.VIEW_DIGEST.bit());
		this.table.recordAck(uri(number), null, Duration.ofMillis(1));
	}

	@Test
	void memberWithAMatchingDigestAgrees() {
		assertThat(this.divergence.agreement()).containsExactly(entry(uri(2), true));
	}

	@Test
	void memberDivergesOnlyAfterALastingMismatch() {
		this.divergence.recordDigest(uri(2), false);
		assertThat(this.divergence.agreement()).containsEntry(uri(2), true);
		advanceSeconds(2);
		assertThat(this.divergence.agreement()).containsEntry(uri(2), false);
		this.divergence.recordDigest(uri(2), true);
		assertThat(this.divergence.agreement()).containsEntry(uri(2), true);
	}

	@Test
	void updatesInTransitAreNotADivergence() {
		this.divergence.recordDigest(uri(2), false);
		advanceSeconds(1);
		this.table.apply(alive(4), EVIDENCE);
		recordAck(3);
		this.divergence.recordDigest(uri(3), false);
		advanceSeconds(5);
		assertThat(this.divergence.agreement()).containsOnly(entry(uri(2), true), entry(uri(3), true));
	}

	@Test
	void reconciledMemberAgreesUntilTheNextMismatch() {
		this.divergence.recordDigest(uri(2), false);
		advanceSeconds(2);
		this.divergence.clearMismatch(uri(2));
		assertThat(this.divergence.agreement()).containsEntry(uri(2), true);
	}

	private void advanceSeconds(int seconds) {
		this.environment.time().advance(Duration.ofSeconds(seconds));
	}

}
