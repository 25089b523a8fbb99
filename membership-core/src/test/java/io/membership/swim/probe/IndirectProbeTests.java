package io.membership.swim.probe;

import java.time.Duration;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how {@link IndirectProbe} evaluates the NACKs of indirect probers, and the
 * absence of NACKs.
 */
class IndirectProbeTests {

	private static final Duration TIMEOUT = Duration.ofMillis(200);

	private final IndirectProbe indirectProbe = new IndirectProbe();

	@ParameterizedTest
	@CsvSource({
			// No prober supports NACKs
			"0, 0, 0, 1", "0, 3, 0, 1",
			// Each missing NACK worsens the local health score by one
			"3, 0, 0, 3", "3, 0, 1, 2", "3, 0, 2, 1", "3, 0, 3, 0", "1, 2, 0, 1", "1, 2, 1, 0" })
	void missingNacksWorsenLocalHealth(int capable, int others, int nacks, int penalty) {
		ask(capable, others);
		for (int i = 1; i <= nacks; i++) {
			this.indirectProbe.recordNack(uri(i), false);
		}
		assertThat(this.indirectProbe.healthPenalty(TIMEOUT.toNanos(), TIMEOUT)).isEqualTo(penalty);
	}

	@Test
	void penaltyIsOneBeforeTheNackTimeout() {
		ask(3, 0);
		assertThat(this.indirectProbe.healthPenalty(TIMEOUT.toNanos() - 1, TIMEOUT)).isEqualTo(1);
	}

	@Test
	void timelyNackCausesNoPenalty() {
		ask(1, 0);
		this.indirectProbe.recordNack(uri(1), false);
		assertThat(this.indirectProbe.healthPenalty(TIMEOUT.toNanos() - 1, TIMEOUT)).isZero();
	}

	@ParameterizedTest
	@CsvSource({ "0, 0, 0, false", "2, 0, 1, false", "2, 0, 2, true", "1, 1, 1, false" })
	void allProbersHaveFailedOnlyWhenEachSentANack(int capable, int others, int nacks, boolean expected) {
		ask(capable, others);
		for (int i = 1; i <= nacks; i++) {
			this.indirectProbe.recordNack(uri(i), false);
		}
		assertThat(this.indirectProbe.allSentNack()).isEqualTo(expected);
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
			this.indirectProbe.recordNack(uri(i), false);
		}
		assertThat(this.indirectProbe.mayGossipSuspicion()).isEqualTo(expected);
	}

	@Test
	void refusalConfirmsTheFailure() {
		ask(3, 0);
		this.indirectProbe.recordRefusal(uri(9));
		assertThat(this.indirectProbe.mayGossipSuspicion()).isTrue();
	}

	@Test
	void unsolicitedNackIsIgnored() {
		ask(1, 0);
		this.indirectProbe.recordNack(uri(9), true);
		assertThat(this.indirectProbe.suspectingMembers(uri(7)).suspectedBy()).containsExactly(uri(7));
		assertThat(this.indirectProbe.suspectingMembers(uri(7)).refused()).isEmpty();
	}

	@Test
	void repeatedNackCountsOnce() {
		ask(2, 0);
		this.indirectProbe.recordNack(uri(1), false);
		this.indirectProbe.recordNack(uri(1), true);
		assertThat(this.indirectProbe.suspectingMembers(uri(7)).suspectedBy()).containsExactly(uri(7), uri(1));
		assertThat(this.indirectProbe.suspectingMembers(uri(7)).refused()).containsExactly(uri(1));
		assertThat(this.indirectProbe.allSentNack()).isFalse();
	}

	@Test
	void nackCountsEvenIfItsSenderWasNotKnownToSupportNacks() {
		ask(0, 1);
		this.indirectProbe.recordNack(uri(1), false);
		assertThat(this.indirectProbe.allSentNack()).isTrue();
	}

	@Test
	void aRequestIsRecentUpToTheGivenTime() {
		this.indirectProbe.addProber(uri(1), true, 7);
		assertThat(this.indirectProbe.wereAskedWithin(TIMEOUT, 7 + TIMEOUT.toNanos())).isTrue();
		assertThat(this.indirectProbe.wereAskedWithin(TIMEOUT, 8 + TIMEOUT.toNanos())).isFalse();
	}

	@Test
	void nackTimeoutStartsAtTheRequest() {
		this.indirectProbe.addProber(uri(1), true, 7);
		this.indirectProbe.addProber(uri(2), true, 7);
		assertThat(this.indirectProbe.healthPenalty(6 + TIMEOUT.toNanos(), TIMEOUT)).isOne();
	}

	@Test
	void onlyRequestedMembersAreProbers() {
		ask(1, 0);
		assertThat(this.indirectProbe.wasAsked(uri(1))).isTrue();
		assertThat(this.indirectProbe.wasAsked(uri(2))).isFalse();
	}

	/**
	 * Sends requests to probers numbered from 1: first those that support NACKs, then the
	 * others.
	 */
	private void ask(int capable, int others) {
		for (int i = 1; i <= capable + others; i++) {
			this.indirectProbe.addProber(uri(i), i <= capable, 0);
		}
	}

}
