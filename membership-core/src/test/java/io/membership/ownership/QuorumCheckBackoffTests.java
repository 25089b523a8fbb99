package io.membership.ownership;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link QuorumCheckBackoff}. */
class QuorumCheckBackoffTests {

	private static final long PERIOD = Duration.ofSeconds(1).toNanos();

	private static final long RETRY = 5 * PERIOD;

	private static final Duration USUAL = Duration.ofMillis(400);

	private final QuorumCheckBackoff backoff = new QuorumCheckBackoff(new SplittableRandom(1));

	private long now;

	@Test
	void nodeDoesNotWaitBeforeItsFirstFailure() {
		assertThat(promptAcksUntilResumed(false)).isZero();
	}

	@Test
	void healthyNodeNeedsOnePromptAck() {
		this.backoff.start(100, this.now, PERIOD);
		assertThat(promptAcksUntilResumed(true)).isOne();
		assertThat(this.backoff.tryResume(false, this.now)).isTrue();
	}

	@Test
	void unhealthyNodeNeedsARandomNumberOfAcksThatGrowsWithTheQuorum() {
		List<Integer> counts = new ArrayList<>();
		for (int i = 0; i < 100; i++) {
			this.backoff.start(8, this.now, PERIOD);
			counts.add(promptAcksUntilResumed(false));
		}
		assertThat(counts).containsOnly(4, 5, 6, 7, 8);
	}

	@Test
	void delayedAckPostponesTheNextTrialAndCancelsTwoPromptAcks() {
		this.backoff.start(0, this.now, PERIOD);
		List.of(0, 0, 250, 251).forEach(this::trial);
		assertThat(this.backoff.tryStartTrial(RETRY - 1, RETRY)).isFalse();
		this.now = RETRY;
		assertThat(promptAcksUntilResumed(false)).isEqualTo(3);
	}

	@ParameterizedTest
	@CsvSource({ "false, 63, 128", "true, 3, 4" })
	void waitEndsEvenIfNoTrialSucceeds(boolean isHealthy, int waitingPeriods, int resumedPeriods) {
		this.backoff.start(8, this.now, PERIOD);
		assertThat(this.backoff.tryResume(isHealthy, waitingPeriods * PERIOD)).isFalse();
		assertThat(this.backoff.tryResume(isHealthy, resumedPeriods * PERIOD)).isTrue();
	}

	private int promptAcksUntilResumed(boolean isHealthy) {
		int acks = 0;
		for (; !this.backoff.tryResume(isHealthy, this.now); acks++) {
			trial(0);
		}
		return acks;
	}

	private void trial(int extraMillis) {
		assertThat(this.backoff.tryStartTrial(this.now, RETRY)).isTrue();
		this.backoff.onTrialAck(USUAL.plusMillis(extraMillis).toNanos(), USUAL, PERIOD);
	}

}
