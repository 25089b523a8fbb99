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

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link Returns}.
 */
class ReturnsTests {

	private static final MemberUri LOOPING = MemberUri.parse("a:3301");

	private static final Evidence NEWS = Evidence.own(Cause.RUMOR);

	private final MockClock clock = new MockClock();

	private final Returns returns = new Returns(this.clock);

	@Test
	void repeatedlyFailingMemberIsFlapping() {
		this.returns.add(status(1, null, MemberStatus.ALIVE));
		for (int incarnation = 2; incarnation <= 15; incarnation++) {
			this.returns.add(status(incarnation - 1, MemberStatus.SUSPECT, MemberStatus.DEAD));
			this.returns.add(status(incarnation, MemberStatus.DEAD, MemberStatus.ALIVE));
		}
		assertThat(this.returns.count(LOOPING)).isEqualTo(14);
		assertThat(this.returns.frequent()).containsExactly(LOOPING);
	}

	@Test
	void singleRestartIsNotFlapping() {
		this.returns.add(status(2, MemberStatus.LEFT, MemberStatus.ALIVE));
		assertThat(this.returns.count(LOOPING)).isEqualTo(1);
		assertThat(this.returns.frequent()).isEmpty();
	}

	@Test
	void countsEachUndetectedRestartOnce() {
		Member first = member(2, MemberStatus.ALIVE);
		this.returns.add(new MemberPayloadChangedEvent(first, Map.of(), NEWS.afterRestart()));
		this.returns.add(new MemberIncarnationChangedEvent(first, 1, NEWS.afterRestart()));
		this.returns.add(status(3, MemberStatus.SUSPECT, MemberStatus.ALIVE, NEWS.afterRestart()));
		assertThat(this.returns.count(LOOPING)).isEqualTo(2);
	}

	@Test
	void refutedSuspicionIsNotARejoin() {
		assertThat(this.returns.add(status(2, MemberStatus.SUSPECT, MemberStatus.ALIVE))).isFalse();
		assertThat(this.returns.count(LOOPING)).isZero();
	}

	@Test
	void rejoinsExpireAfterWindow() {
		this.returns.add(status(2, MemberStatus.DEAD, MemberStatus.ALIVE));
		this.clock.add(Returns.WINDOW);
		this.returns.add(status(3, MemberStatus.DEAD, MemberStatus.ALIVE));
		assertThat(this.returns.count(LOOPING)).isEqualTo(2);
		this.clock.add(Duration.ofSeconds(1));
		assertThat(this.returns.count(LOOPING)).isEqualTo(1);
		this.clock.add(Returns.WINDOW);
		assertThat(this.returns.count(LOOPING)).isZero();
		assertThat(this.returns.add(status(4, MemberStatus.DEAD, MemberStatus.ALIVE))).isTrue();
		assertThat(this.returns.count(LOOPING)).isEqualTo(1);
	}

	private static MembershipEvent status(long incarnation, @Nullable MemberStatus from, MemberStatus to) {
		return status(incarnation, from, to, NEWS);
	}

	private static MembershipEvent status(long incarnation, @Nullable MemberStatus from, MemberStatus to,
			Evidence evidence) {
		return new MemberStatusChangedEvent(member(incarnation, to), from, evidence);
	}

	private static Member member(long incarnation, MemberStatus status) {
		return new Member(LOOPING, status, incarnation, Map.of(), Instant.EPOCH, null, null, null);
	}

}
