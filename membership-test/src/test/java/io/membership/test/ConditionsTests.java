package io.membership.test;

import java.time.Duration;

import io.membership.MemberStatus;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link Conditions}.
 */
class ConditionsTests {

	private static final int SUBJECT = 3;

	private final SimulatedMesh mesh = SimulatedMesh.builder().size(5).seed(1).build();

	@BeforeEach
	void join() {
		this.mesh.startJoined().run(Duration.ofSeconds(1));
	}

	@Test
	void someoneSeesHoldsBeforeEveryoneSees() {
		Condition someone = Conditions.someoneSees(SUBJECT, MemberStatus.SUSPECT);
		assertThat(someone.holds(this.mesh)).isFalse();
		this.mesh.crash(SUBJECT).runUntil(someone).within(Duration.ofSeconds(10));
		assertThat(Conditions.everyoneSees(SUBJECT, MemberStatus.SUSPECT).holds(this.mesh)).isFalse();
	}

	@Test
	void everyoneKnowsAcceptsALaterIncarnation() {
		long before = this.mesh.views().incarnation(1, SUBJECT);
		assertThat(Conditions.everyoneKnows(SUBJECT, before).holds(this.mesh)).isTrue();
		Condition next = Conditions.everyoneKnows(SUBJECT, before + 1);
		assertThat(next.holds(this.mesh)).isFalse();
		this.mesh.setPayload(SUBJECT, "k", "v").runUntil(next).within(Duration.ofSeconds(10));
		assertThat(Conditions.everyoneKnows(SUBJECT, before).holds(this.mesh)).isTrue();
	}

}
