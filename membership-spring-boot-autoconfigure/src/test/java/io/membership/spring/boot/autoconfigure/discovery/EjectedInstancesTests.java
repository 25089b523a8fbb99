package io.membership.spring.boot.autoconfigure.discovery;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.Membership;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/**
 * Tests for {@link EjectedInstances}.
 */
class EjectedInstancesTests {

	private static final Duration A_MOMENT = Duration.ofMillis(1);

	private final MembershipServiceInstance instance = instance(80);

	private final Membership membership = mock(Membership.class);

	private long now = Long.MAX_VALUE - 1;

	private final EjectedInstances ejected = new EjectedInstances(this.membership, TestInstances::memberOf,
			() -> this.now);

	@BeforeEach
	void begin() {
		is(1, 7L);
	}

	@Test
	void firstFailureEjectsForOneSecond() {
		assertThat(this.ejected.contains(this.instance)).isFalse();
		assertThat(this.ejected.failed(this.instance)).isEqualTo(Duration.ofSeconds(1));
		assertThat(this.ejected.contains(this.instance)).isTrue();
		pass(Duration.ofSeconds(1).minus(A_MOMENT));
		assertThat(this.ejected.contains(this.instance)).isTrue();
		pass(A_MOMENT);
		assertThat(this.ejected.contains(this.instance)).isFalse();
	}

	@Test
	void concurrentFailuresCountOnce() {
		assertThat(this.ejected.failed(this.instance)).isNotNull();
		assertThat(this.ejected.failed(this.instance)).isNull();
		pass(Duration.ofSeconds(1));
		assertThat(this.ejected.contains(this.instance)).isFalse();
	}

	@Test
	void ejectionTimeDoublesUpToTheMaximum() {
		this.ejected.failed(this.instance);
		pass(Duration.ofSeconds(1));
		List<Long> pauses = IntStream.range(0, 7).mapToObj((i) -> {
			Duration pause = this.ejected.failed(this.instance);
			assertThat(pause).isNotNull();
			pass(pause);
			return pause.toSeconds();
		}).toList();
		assertThat(pauses).containsExactly(2L, 4L, 8L, 16L, 30L, 30L, 30L);
	}

	@Test
	void allowsOneTrialCallAfterAnEjection() {
		assertThat(this.ejected.called(this.instance)).isNull();
		this.ejected.failed(this.instance);
		assertThat(this.ejected.called(this.instance))
			.as("call during an ejection, made because all instances are ejected")
			.isNull();
		pass(Duration.ofSeconds(1));
		assertThat(this.ejected.called(this.instance)).isEqualTo(Duration.ofSeconds(2));
		assertThat(this.ejected.contains(this.instance)).isTrue();
		assertThat(this.ejected.failed(this.instance)).as("the trial call already started the next ejection").isNull();
		pass(Duration.ofSeconds(2));
		assertThat(this.ejected.contains(this.instance)).isFalse();
	}

	@Test
	void successfulCallResetsTheEjection() {
		assertThat(this.ejected.reached(this.instance)).isFalse();
		this.ejected.failed(this.instance);
		assertThat(this.ejected.reached(this.instance)).isTrue();
		assertThat(this.ejected.contains(this.instance)).isFalse();
		assertThat(this.ejected.failed(this.instance)).isEqualTo(Duration.ofSeconds(1));
	}

	@Test
	void restartOrRefutationEndsTheEjection() {
		this.ejected.failed(this.instance);
		is(1, 8L);
		assertThat(this.ejected.contains(this.instance)).isFalse();
		assertThat(this.ejected.failed(this.instance)).isEqualTo(Duration.ofSeconds(1));
		assertThat(this.ejected.contains(this.instance)).isTrue();
		is(2, 8L);
		assertThat(this.ejected.contains(this.instance)).isFalse();
		assertThat(this.ejected.called(this.instance)).isNull();
	}

	/**
	 * Some applications publish their load in the payload, and each update raises the
	 * incarnation.
	 */
	@Test
	void payloadChangeDoesNotEndTheEjection() {
		this.ejected.failed(this.instance);
		is(2, 7L, Map.of("load", 5));
		assertThat(this.ejected.contains(this.instance)).isTrue();
		pass(Duration.ofSeconds(1));
		is(3, 7L, Map.of("load", 6));
		assertThat(this.ejected.failed(this.instance)).isEqualTo(Duration.ofSeconds(2));
	}

	/**
	 * A rumor may lack the boot ID, which then arrives with the probe after the failed
	 * call.
	 */
	@Test
	void lateBootIdDoesNotEndTheEjection() {
		is(1, null);
		this.ejected.failed(this.instance);
		is(1, 7L);
		assertThat(this.ejected.contains(this.instance)).isTrue();
		is(2, 8L);
		assertThat(this.ejected.contains(this.instance)).isFalse();
	}

	@Test
	void portChangeEndsTheEjection() {
		this.ejected.failed(this.instance);
		assertThat(this.ejected.contains(instance(81))).isFalse();
	}

	private void pass(Duration time) {
		this.now += time.toNanos();
	}

	private void is(long incarnation, @Nullable Long bootId) {
		is(incarnation, bootId, Map.of());
	}

	private void is(long incarnation, @Nullable Long bootId, Map<String, Object> payload) {
		given(this.membership.member(this.instance.getMemberUri()))
			.willReturn(Optional.of(new Member(this.instance.getMemberUri(), MemberStatus.ALIVE, incarnation, payload,
					Instant.EPOCH, null, null, null, bootId)));
	}

	private static MembershipServiceInstance instance(int port) {
		return TestInstances.instance("a:1", Map.of("s", "orders", "p", port));
	}

}
