package io.membership.swim;

import java.time.Duration;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.membership.swim.Samples.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how {@link Helpers} evaluates the NACKs of indirect probers, and the absence of
 * NACKs.
 */
class HelpersTests {

	private static final Duration PATIENCE = Duration.ofMillis(200);

	private final Helpers helpers = new Helpers();

	@ParameterizedTest
	@CsvSource({
			// No prober supports NACKs
			"0, 0, 0, 1", "0, 3, 0, 1",
			// Each missing NACK adds one to the penalty
			"3, 0, 0, 3", "3, 0, 1, 2", "3, 0, 2, 1", "3, 0, 3, 0", "1, 2, 0, 1", "1, 2, 1, 0" })
	void missingNacksWorsenLocalHealth(int capable, int others, int nacks, int blame) {
		ask(capable, others);
		for (int i = 1; i <= nacks; i++) {
			this.helpers.nack(uri(i), false);
		}
		assertThat(this.helpers.blame(PATIENCE.toNanos(), PATIENCE)).isEqualTo(blame);
	}

	@Test
	void penaltyIsOneBeforeTheNackTimeout() {
		ask(3, 0);
		assertThat(this.helpers.blame(PATIENCE.toNanos() - 1, PATIENCE)).isEqualTo(1);
	}

	@Test
	void timelyNackCausesNoPenalty() {
		ask(1, 0);
		this.helpers.nack(uri(1), false);
		assertThat(this.helpers.blame(PATIENCE.toNanos() - 1, PATIENCE)).isZero();
	}

	@ParameterizedTest
	@CsvSource({ "0, 0, 0, false", "2, 0, 1, false", "2, 0, 2, true", "1, 1, 1, false" })
	void allProbersHaveFailedOnlyWhenEachSentANack(int capable, int others, int nacks, boolean expected) {
		ask(capable, others);
		for (int i = 1; i <= nacks; i++) {
			this.helpers.nack(uri(i), false);
		}
		assertThat(this.helpers.allHearNothing()).isEqualTo(expected);
	}

	@ParameterizedTest
	@CsvSource({
			// No prober was available
			"0, 0, 0, false",
			// No NACK arrived from the probers that support NACKs
			"3, 0, 0, false", "1, 2, 0, false",
			// One prober sent a NACK
			"3, 0, 1, true", "1, 2, 1, true",
			// No prober supports NACKs, as in a Tarantool cluster
			"0, 3, 0, true" })
	void failureIsConfirmedByANackOrIfNoProberSupportsNacks(int capable, int others, int nacks, boolean expected) {
		ask(capable, others);
		for (int i = 1; i <= nacks; i++) {
			this.helpers.nack(uri(i), false);
		}
		assertThat(this.helpers.isConfirmed()).isEqualTo(expected);
	}

	@Test
	void refusalConfirmsTheFailure() {
		ask(3, 0);
		this.helpers.refused(uri(9));
		assertThat(this.helpers.isConfirmed()).isTrue();
	}

	@Test
	void unsolicitedNackIsIgnored() {
		ask(1, 0);
		this.helpers.nack(uri(9), true);
		assertThat(this.helpers.accusation(uri(7)).accusers()).containsExactly(uri(7));
		assertThat(this.helpers.accusation(uri(7)).refused()).isEmpty();
	}

	@Test
	void repeatedNackCountsOnce() {
		ask(2, 0);
		this.helpers.nack(uri(1), false);
		this.helpers.nack(uri(1), true);
		assertThat(this.helpers.accusation(uri(7)).accusers()).containsExactly(uri(7), uri(1));
		assertThat(this.helpers.accusation(uri(7)).refused()).containsExactly(uri(1));
		assertThat(this.helpers.allHearNothing()).isFalse();
	}

	@Test
	void nackCountsEvenIfItsSenderWasNotKnownToSupportNacks() {
		ask(0, 1);
		this.helpers.nack(uri(1), false);
		assertThat(this.helpers.allHearNothing()).isTrue();
	}

	@Test
	void aRequestIsRecentUpToTheGivenTime() {
		this.helpers.ask(uri(1), true, 7);
		assertThat(this.helpers.wereAskedWithin(PATIENCE, 7 + PATIENCE.toNanos())).isTrue();
		assertThat(this.helpers.wereAskedWithin(PATIENCE, 8 + PATIENCE.toNanos())).isFalse();
	}

	@Test
	void nackTimeoutStartsAtTheRequest() {
		this.helpers.ask(uri(1), true, 7);
		this.helpers.ask(uri(2), true, 7);
		assertThat(this.helpers.blame(6 + PATIENCE.toNanos(), PATIENCE)).isOne();
	}

	@Test
	void onlyRequestedMembersAreProbers() {
		ask(1, 0);
		assertThat(this.helpers.wasAsked(uri(1))).isTrue();
		assertThat(this.helpers.wasAsked(uri(2))).isFalse();
	}

	/**
	 * Sends requests to probers numbered from 1: first those that support NACKs, then the
	 * others.
	 */
	private void ask(int capable, int others) {
		for (int i = 1; i <= capable + others; i++) {
			this.helpers.ask(uri(i), i <= capable, 0);
		}
	}

}
