package io.membership.ownership;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link QuorumCheckBackoff}. */
class QuorumCheckBackoffTests {

	private static final long PERIOD = Duration.ofSeconds(1).toNanos();

	private static final Duration USUAL = Duration.ofMillis(400);

	private final QuorumCheckBackoff backoff = new QuorumCheckBackoff();

	private long now;

	@ParameterizedTest
	@CsvSource({ "0, 0, true, false", "0, 2, true, false", "9, 3, true, true", "3, 3, false, false",
			"2, 3, false, true" })
	void onlySeveralDelayedAcksStartASuspension(int prompt, int delayed, boolean hasFailed, boolean isSuspended) {
		check(prompt, delayed, hasFailed);
		assertThat(this.backoff.isSuspended(this.now)).isEqualTo(isSuspended);
	}

	@ParameterizedTest
	@CsvSource({ "true, 8, true, true", "false, 8, true, false", "true, 7, true, false", "true, 100, false, false" })
	void manyMissingAcksStartASuspensionOnlyIfTheCheckFailsAndTheNodeAnswersTooLate(boolean hasFailed,
			int unansweredMembers, boolean isAnsweringTooLate, boolean isSuspended) {
		this.backoff.endCheck(hasFailed, unansweredMembers, isAnsweringTooLate, this.now, PERIOD);
		assertThat(this.backoff.isSuspended(this.now)).isEqualTo(isSuspended);
	}

	@Test
	void repeatedSuspensionsDoubleUpToALimitAndStartAgainAfterAQuietTime() {
		List<Integer> lengths = new ArrayList<>();
		for (int quietPeriods : List.of(0, 2, 2, 2, QuorumCheckBackoff.MAX_SUSPENSION_PERIODS)) {
			this.now += quietPeriods * PERIOD;
			check(0, 3, true);
			int periods = 0;
			for (; this.backoff.isSuspended(this.now); this.now += PERIOD) {
				periods++;
			}
			lengths.add(periods);
		}
		assertThat(lengths).containsExactly(16, 32, 64, 64, 16);
	}

	private void check(int prompt, int delayed, boolean hasFailed) {
		for (int i = 0; i < prompt + delayed; i++) {
			this.backoff.onAck(USUAL.plusMillis((i < prompt) ? 200 : 300).toNanos(), USUAL, PERIOD);
		}
		this.backoff.endCheck(hasFailed, 0, false, this.now, PERIOD);
	}

}
