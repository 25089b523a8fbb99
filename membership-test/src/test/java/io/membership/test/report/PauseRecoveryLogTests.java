package io.membership.test.report;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.membership.MemberStatus;
import io.membership.test.Change;
import org.junit.jupiter.api.Test;

import static io.membership.MemberStatus.ALIVE;
import static io.membership.MemberStatus.DEAD;
import static io.membership.MemberStatus.SUSPECT;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link PauseRecoveryLog}.
 */
class PauseRecoveryLogTests {

	private final PauseRecoveryLog log = new PauseRecoveryLog(3);

	private final List<Change> changes = new ArrayList<>();

	PauseRecoveryLogTests() {
		this.log.add(1, seconds(10), seconds(15));
	}

	@Test
	void unnoticedPauseHasZeroRecoveryTime() {
		assertThat(recoveries()).containsExactly(0.0);
	}

	@Test
	void lastObserverDeterminesTheRecoveryTime() {
		addChange(12, 2, SUSPECT);
		addChange(12, 3, SUSPECT);
		addChange(16, 2, ALIVE);
		addChange(17, 3, ALIVE);
		assertThat(recoveries()).containsExactly(2.0);
	}

	@Test
	void recoveryBeforeTheEndOfThePauseCountsAsZero() {
		addChange(12, 2, SUSPECT);
		addChange(13, 2, ALIVE);
		assertThat(recoveries()).containsExactly(0.0);
	}

	@Test
	void lateSuspicionCounts() {
		addChange(18, 2, SUSPECT);
		addChange(19, 2, ALIVE);
		assertThat(recoveries()).containsExactly(4.0);
	}

	@Test
	void memberStillSeenDeadHasNotRecovered() {
		addChange(12, 2, DEAD);
		assertThat(recoveries()).containsExactly(Double.POSITIVE_INFINITY);
	}

	@Test
	void pausedObserverIsIgnored() {
		this.log.add(2, seconds(14), seconds(18));
		addChange(12, 2, SUSPECT);
		addChange(19, 2, ALIVE);
		assertThat(recoveries().get(0)).isZero();
	}

	@Test
	void pauseSoonFollowedByAnotherIsIgnored() {
		this.log.add(1, seconds(30), seconds(31));
		assertThat(recoveries()).containsExactly(0.0);
		assertThat(this.log.size()).isEqualTo(2);
	}

	@Test
	void reportsWhetherAMemberWasPaused() {
		assertThat(this.log.wasPaused(1, seconds(14), seconds(20))).isTrue();
		assertThat(this.log.wasPaused(1, seconds(16), seconds(20))).isFalse();
		assertThat(this.log.wasPaused(2, seconds(0), seconds(20))).isFalse();
	}

	private List<Double> recoveries() {
		return this.log.recoveries(this.changes, seconds(60));
	}

	private void addChange(int second, int observer, MemberStatus status) {
		this.changes.add(new Change(seconds(second), observer, 1, status));
	}

	private static Duration seconds(int seconds) {
		return Duration.ofSeconds(seconds);
	}

}
