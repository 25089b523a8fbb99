package io.membership.swim;

import java.time.Duration;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.membership.MembershipOptions;
import io.membership.message.Message.Ability;

import static io.membership.swim.Samples.EVIDENCE;
import static io.membership.swim.Samples.alive;
import static io.membership.swim.Samples.uri;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

/**
 * Tests for {@link Divergence}.
 */
class DivergenceTests {

	private final VirtualEnvironment environment = VirtualEnvironment.lonely();

	private final ProtocolFixture context = Unwired.context(this.environment, () -> MembershipOptions.REFERENCE,
			uri(1));

	private final MemberTable table = this.context.table();

	private final Divergence agreement = this.context.newDivergence(this.context.newViewExchange());

	@BeforeEach
	void settle() {
		this.table.adopt(alive(1), EVIDENCE);
		this.table.adopt(alive(2), EVIDENCE);
		this.table.adopt(alive(3), EVIDENCE);
		answer(2);
		this.agreement.heard(uri(2), true);
		pass(10);
	}

	private void answer(int number) {
		this.table.learn(uri(number), Ability.VIEW_DIGEST.bit());
		this.table.noteSignOfLife(uri(number), null, Duration.ofMillis(1));
	}

	@Test
	void memberWithAMatchingDigestAgrees() {
		assertThat(this.agreement.all()).containsExactly(entry(uri(2), true));
	}

	@Test
	void memberDivergesOnlyAfterALastingMismatch() {
		this.agreement.heard(uri(2), false);
		assertThat(this.agreement.all()).containsEntry(uri(2), true);
		pass(2);
		assertThat(this.agreement.all()).containsEntry(uri(2), false);
		this.agreement.heard(uri(2), true);
		assertThat(this.agreement.all()).containsEntry(uri(2), true);
	}

	@Test
	void updatesInTransitAreNotADivergence() {
		this.agreement.heard(uri(2), false);
		pass(1);
		this.table.adopt(alive(4), EVIDENCE);
		answer(3);
		this.agreement.heard(uri(3), false);
		pass(5);
		assertThat(this.agreement.all()).containsOnly(entry(uri(2), true), entry(uri(3), true));
	}

	@Test
	void reconciledMemberAgreesUntilTheNextMismatch() {
		this.agreement.heard(uri(2), false);
		pass(2);
		this.agreement.reconciled(uri(2));
		assertThat(this.agreement.all()).containsEntry(uri(2), true);
	}

	private void pass(int seconds) {
		this.environment.time().advance(Duration.ofSeconds(seconds));
	}

}
