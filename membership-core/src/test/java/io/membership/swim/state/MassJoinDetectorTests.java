package io.membership.swim.state;

import java.time.Duration;
import java.util.EnumSet;
import java.util.stream.IntStream;

import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link MassJoinDetector}.
 */
class MassJoinDetectorTests {

	private static final Duration LONG_LAG = MassJoinDetector.MAX_IDLE_LAG.plusMillis(1);

	private long nanos;

	private MembershipOptions options = MembershipOptions.DEFAULTS;

	private final MassJoinDetector detector = new MassJoinDetector(() -> this.nanos, () -> this.options);

	@Test
	void startsWhenTooManyMembersJoinWhileTheThreadIsBusy() {
		this.detector.onLag(LONG_LAG);
		join(MassJoinDetector.MAX_NORMAL_JOINS);
		assertThat(this.detector.isActive()).isFalse();
		join(1);
		assertThat(this.detector.isActive()).isTrue();
	}

	@Test
	void doesNotStartUntilTheThreadIsBusy() {
		this.detector.onLag(MassJoinDetector.MAX_IDLE_LAG);
		join(1000);
		assertThat(this.detector.isActive()).isFalse();
		this.detector.onLag(LONG_LAG);
		assertThat(this.detector.isActive()).isTrue();
	}

	@Test
	void steadyJoinsOfARollingDeploymentAreNotAMassJoin() {
		this.detector.onLag(LONG_LAG);
		for (int period = 0; period < 100; period++) {
			join(MassJoinDetector.NORMAL_JOINS_PER_PERIOD);
			assertThat(this.detector.isActive()).isFalse();
			advance(1);
		}
	}

	@Test
	void continuesWhileMembersJoinAlthoughTheThreadIsIdleAgain() {
		startMassJoin();
		this.detector.onLag(Duration.ZERO);
		advance(10);
		join(100);
		advance(10);
		assertThat(this.detector.isActive()).isTrue();
	}

	@Test
	void endsAfterTheQuietPeriods() {
		startMassJoin();
		advance(MassJoinDetector.MAX_QUIET_PERIODS - 1);
		this.detector.onLag(LONG_LAG);
		assertThat(this.detector.isActive()).isTrue();
		advance(1);
		assertThat(this.detector.isRecent()).isFalse();
	}

	@Test
	void matchingDigestEndsItAndOneMoreJoinDoesNotRestartIt() {
		startMassJoin();
		this.detector.onMatchingDigest();
		join(1);
		assertThat(this.detector.isActive()).isFalse();
		assertThat(this.detector.isRecent()).isTrue();
	}

	@Test
	void requiresLocalHealth() {
		this.options = this.options.toBuilder()
			.extensions(EnumSet.complementOf(EnumSet.of(MembershipExtension.LOCAL_HEALTH)))
			.build();
		startMassJoin();
		assertThat(this.detector.isActive()).isFalse();
	}

	private void startMassJoin() {
		this.detector.onLag(LONG_LAG);
		join(1000);
	}

	private void join(int members) {
		IntStream.range(0, members).forEach((member) -> this.detector.onJoin());
	}

	private void advance(int periods) {
		this.nanos += periods * this.options.protocolPeriod().toNanos();
	}

}
