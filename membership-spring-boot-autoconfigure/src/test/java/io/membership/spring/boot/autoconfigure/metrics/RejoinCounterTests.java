package io.membership.spring.boot.autoconfigure.metrics;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.Member;
import io.membership.MemberIncarnationChangedEvent;
import io.membership.MemberPayloadChangedEvent;
import io.membership.MemberStatus;
import io.membership.MemberStatusChangedEvent;
import io.membership.MemberUri;
import io.membership.MembershipEvent;
import io.micrometer.core.instrument.MockClock;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link RejoinCounter}.
 */
class RejoinCounterTests {

	private static final MemberUri LOOPING = MemberUri.parse("a:3301");

	private static final Evidence GOSSIP = Evidence.own(Cause.RUMOR);

	private final MockClock clock = new MockClock();

	private long alive = 2;

	private final RejoinCounter rejoins = new RejoinCounter(this.clock, () -> this.alive);

	@Test
	void repeatedlyFailingMemberIsFlapping() {
		this.rejoins.add(status(1, null, MemberStatus.ALIVE));
		for (int incarnation = 2; incarnation <= 15; incarnation++) {
			this.rejoins.add(status(incarnation - 1, MemberStatus.SUSPECT, MemberStatus.DEAD));
			this.rejoins.add(status(incarnation, MemberStatus.DEAD, MemberStatus.ALIVE));
		}
		assertThat(this.rejoins.count(LOOPING)).isEqualTo(14);
		assertThat(this.rejoins.flappingMembers()).containsExactly(LOOPING);
	}

	@ParameterizedTest
	@CsvSource({ "2, false, 0", "3, false, 1", "2, true, 1" })
	void returnCountsOnlyAfterARestartIfThisNodeKeptNoMajority(long kept, boolean hasRestarted, int count) {
		this.alive = kept + 1;
		this.rejoins.add(status(1, MemberStatus.SUSPECT, MemberStatus.DEAD));
		this.alive = kept;
		this.rejoins.add(new MemberStatusChangedEvent(
				new Member(MemberUri.parse("b:3301"), MemberStatus.DEAD, 1, Map.of(), Instant.EPOCH, null, null, null),
				MemberStatus.SUSPECT, GOSSIP));
		this.rejoins
			.add(status(2, MemberStatus.DEAD, MemberStatus.ALIVE, hasRestarted ? GOSSIP.afterRestart() : GOSSIP));
		assertThat(this.rejoins.count(LOOPING)).isEqualTo(count);

		this.clock.add(Duration.ofMinutes(2));
		this.rejoins.add(status(2, MemberStatus.SUSPECT, MemberStatus.DEAD));
		this.rejoins.add(status(3, MemberStatus.DEAD, MemberStatus.ALIVE));
		assertThat(this.rejoins.count(LOOPING)).as("after a failure of this member alone").isEqualTo(count + 1);
	}

	@Test
	void gracefulRestartDoesNotCount() {
		this.rejoins.add(status(2, MemberStatus.LEFT, MemberStatus.ALIVE, GOSSIP.afterRestart()));
		this.rejoins.add(new MemberPayloadChangedEvent(member(2, MemberStatus.ALIVE), Map.of(), GOSSIP.afterRestart()));
		assertThat(this.rejoins.count(LOOPING)).isZero();
	}

	@Test
	void singleRestartIsNotFlapping() {
		this.rejoins.add(status(2, MemberStatus.DEAD, MemberStatus.ALIVE));
		assertThat(this.rejoins.count(LOOPING)).isEqualTo(1);
		assertThat(this.rejoins.flappingMembers()).isEmpty();
	}

	@Test
	void countsEachUndetectedRestartOnce() {
		Member first = member(2, MemberStatus.ALIVE);
		this.rejoins.add(new MemberPayloadChangedEvent(first, Map.of(), GOSSIP.afterRestart()));
		this.rejoins.add(new MemberIncarnationChangedEvent(first, 1, GOSSIP.afterRestart()));
		this.rejoins.add(status(3, MemberStatus.SUSPECT, MemberStatus.ALIVE, GOSSIP.afterRestart()));
		assertThat(this.rejoins.count(LOOPING)).isEqualTo(2);
	}

	@Test
	void refutedSuspicionIsNotARejoin() {
		assertThat(this.rejoins.add(status(2, MemberStatus.SUSPECT, MemberStatus.ALIVE))).isFalse();
		assertThat(this.rejoins.count(LOOPING)).isZero();
	}

	@Test
	void rejoinsExpireAfterWindow() {
		this.rejoins.add(status(2, MemberStatus.DEAD, MemberStatus.ALIVE));
		this.clock.add(RejoinCounter.WINDOW);
		this.rejoins.add(status(3, MemberStatus.DEAD, MemberStatus.ALIVE));
		assertThat(this.rejoins.count(LOOPING)).isEqualTo(2);
		this.clock.add(Duration.ofSeconds(1));
		assertThat(this.rejoins.count(LOOPING)).isEqualTo(1);
		this.clock.add(RejoinCounter.WINDOW);
		assertThat(this.rejoins.count(LOOPING)).isZero();
		assertThat(this.rejoins.add(status(4, MemberStatus.DEAD, MemberStatus.ALIVE))).isTrue();
		assertThat(this.rejoins.count(LOOPING)).isEqualTo(1);
	}

	private static MembershipEvent status(long incarnation, @Nullable MemberStatus from, MemberStatus to) {
		return status(incarnation, from, to, GOSSIP);
	}

	private static MembershipEvent status(long incarnation, @Nullable MemberStatus from, MemberStatus to,
			Evidence evidence) {
		return new MemberStatusChangedEvent(member(incarnation, to), from, evidence);
	}

	private static Member member(long incarnation, MemberStatus status) {
		return new Member(LOOPING, status, incarnation, Map.of(), Instant.EPOCH, null, null, null);
	}

}
