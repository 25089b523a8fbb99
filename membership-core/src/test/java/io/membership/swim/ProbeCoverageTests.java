package io.membership.swim;

import java.time.Duration;
import java.util.Set;

import io.membership.MemberStatus;
import io.membership.MembershipOptions;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that probes of dead members do not take the place of probes of live members.
 */
class ProbeCoverageTests {

	@Test
	void liveMemberIsProbedInEveryPeriodWhileDeadMembersAreProbedToo() {
		VirtualSwimCluster cluster = new VirtualSwimCluster(1);
		VirtualNode node = cluster.node(1, MembershipOptions.DEFAULTS);
		FakePeer live = cluster.peer(2).answering();
		FakePeer dead = cluster.peer(3);
		node.begin(live, dead);
		cluster.until("the silent member is dead", Duration.ofMinutes(1), () -> node.sees(dead, MemberStatus.DEAD));
		cluster.advance(Duration.ofSeconds(30));
		live.clearReceived();
		dead.clearReceived();
		cluster.advance(Duration.ofSeconds(100));
		assertThat(ScriptedCluster.pings(live, live)).hasSize(100);
		assertThat(Set.copyOf(ScriptedCluster.pings(dead, dead))).hasSizeBetween(10, 20);
	}

}
