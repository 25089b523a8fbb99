package com.example.orders;

import java.time.Duration;
import java.util.List;

import io.membership.MemberStatus;
import io.membership.test.Outcome;
import io.membership.test.SimulatedMesh;
import org.junit.jupiter.api.Test;

import static io.membership.test.Conditions.allSeeAll;
import static io.membership.test.Conditions.everyoneSees;
import static org.assertj.core.api.Assertions.assertThat;

class RecoveryTests {

	@Test
	void clusterRecoversFromACrashAndAPartition() {
		SimulatedMesh mesh = SimulatedMesh.builder().size(20).seed(42).build().startJoined();

		mesh.crash(7);
		Outcome crash = mesh.runUntil(everyoneSees(7, MemberStatus.DEAD)).within(Duration.ofSeconds(15));
		assertThat(crash.first(7, MemberStatus.SUSPECT).orElseThrow()).isLessThan(Duration.ofSeconds(6));
		mesh.restart(7).runUntil(allSeeAll()).within(Duration.ofSeconds(15));

		mesh.network().isolate(List.of(1, 2, 3, 4));
		mesh.run(Duration.ofMinutes(1));
		mesh.network().heal();
		mesh.runUntil(allSeeAll()).within(Duration.ofSeconds(15));
	}

}
