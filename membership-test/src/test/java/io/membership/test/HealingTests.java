package io.membership.test;

import java.time.Duration;
import java.util.Set;
import java.util.stream.IntStream;

import io.membership.MemberStatus;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.membership.test.Conditions.allSeeAll;
import static io.membership.test.Conditions.both;
import static io.membership.test.Conditions.viewsAreEqual;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Whoever was cut off for long took all others for dead, and says so when it is back.
 * Those that were never apart know better.
 */
@Tag("slow")
class HealingTests {

	private static final int SIZE = 20;

	private static final Duration LONG = Duration.ofMinutes(10);

	@ParameterizedTest
	@CsvSource({ "true, 1", "true, 2", "true, 3", "false, 1", "false, 2", "false, 3" })
	void whoReturnsFromALongPartitionKillsNobody(boolean allExtensions, long seed) {
		SimulatedMesh mesh = mesh(allExtensions, seed);
		mesh.network().isolate(Set.of(SIZE));
		mesh.run(LONG);
		mesh.network().heal();
		assertNobodyKillsTheHealthy(mesh, SIZE - 1);
	}

	@ParameterizedTest
	@CsvSource({ "true, 1", "true, 2", "true, 3", "false, 1", "false, 2", "false, 3" })
	void severalWhoReturnKillNobodyEither(boolean allExtensions, long seed) {
		SimulatedMesh mesh = mesh(allExtensions, seed);
		mesh.network().isolate(IntStream.rangeClosed(SIZE - 4, SIZE).boxed().toList());
		mesh.run(LONG);
		mesh.network().heal();
		assertNobodyKillsTheHealthy(mesh, SIZE - 5);
	}

	/** All others were silent for whoever stood still. */
	@ParameterizedTest
	@CsvSource({ "true, 1", "true, 2", "true, 3", "false, 1", "false, 2", "false, 3" })
	void whoStoodStillForLongKillsNobodyEither(boolean allExtensions, long seed) {
		SimulatedMesh mesh = mesh(allExtensions, seed);
		mesh.freeze(SIZE);
		mesh.run(LONG);
		mesh.thaw(SIZE);
		assertNobodyKillsTheHealthy(mesh, SIZE - 1);
	}

	/** Those up to a number were never apart. */
	private static void assertNobodyKillsTheHealthy(SimulatedMesh mesh, int lastHealthy) {
		Outcome healed = mesh.runUntil(both(allSeeAll(), viewsAreEqual())).within(Duration.ofSeconds(30));
		Outcome afterwards = mesh.run(Duration.ofSeconds(30));
		for (Outcome outcome : new Outcome[] { healed, afterwards }) {
			assertThat(outcome.changes((change) -> change.status() == MemberStatus.DEAD
					&& change.observer() <= lastHealthy && change.subject() <= lastHealthy))
				.as("%s", mesh)
				.isEmpty();
		}
	}

	private static SimulatedMesh mesh(boolean allExtensions, long seed) {
		SimulatedMesh mesh = SimulatedMesh.builder()
			.size(SIZE)
			.seed(seed)
			.options(allExtensions ? MembershipOptions.DEFAULTS
					: MembershipOptions.REFERENCE.toBuilder()
						.extensions(Set.of(MembershipExtension.ADAPTIVE_TIMEOUT))
						.build())
			.build()
			.allow(Invariant.NO_FALSE_DEATHS)
			.startJoined();
		mesh.run(Duration.ofSeconds(5));
		return mesh;
	}

}
