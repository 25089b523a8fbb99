package io.membership.test;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import io.membership.MemberIncarnationChangedEvent;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that members whose messages are repeatedly delayed do not cause healthy members
 * to be declared dead (Lifeguard §V).
 */
@Tag("slow")
class LifeguardTests {

	private static final int SIZE = 24;

	private static final int SLOW = 5;

	/**
	 * A single run is not meaningful, because the result depends heavily on the random
	 * probe order.
	 */
	private static final int MESHES = 10;

	private static final Duration SPELL = Duration.ofSeconds(8);

	private static final Duration WELL = Duration.ofMillis(500);

	private static final MembershipOptions LIFEGUARD = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.LOCAL_HEALTH, MembershipExtension.DYNAMIC_SUSPICION,
				MembershipExtension.NEGATIVE_ACKS))
		.build();

	@Test
	void noHealthyMemberIsDeclaredDead() {
		assertThat(deathsOfHealthy(() -> mesh(MembershipOptions.DEFAULTS))).isZero();
	}

	/**
	 * Only the Lifeguard extensions are enabled, without refusal detection or gossip.
	 */
	@Test
	void lifeguardAloneHalvesTheFalsePositives() {
		assertThat(2 * deathsOfHealthy(() -> mesh(LIFEGUARD)))
			.isLessThan(deathsOfHealthy(() -> mesh(MembershipOptions.REFERENCE)));
	}

	/**
	 * The Tarantool half still causes false positives, but no more than in a pure
	 * Tarantool cluster.
	 */
	@Test
	void mixedClusterIsNoWorseThanOneWithoutLifeguard() {
		assertThat(deathsOfHealthy(LifeguardTests::half))
			.isLessThanOrEqualTo(deathsOfHealthy(() -> mesh(MembershipOptions.REFERENCE)));
	}

	/**
	 * Such a member declares all others dead. If it gossiped those verdicts, every member
	 * would have to refute.
	 */
	@Test
	void memberThatReceivesNothingCausesNoMoreThanOneRefutation() {
		Set<MemberUri> refuted = new HashSet<>();
		SimulatedMesh mesh = mesh(MembershipOptions.DEFAULTS).build().allow(Invariant.NO_FALSE_DEATHS).startJoined();
		mesh.run(Duration.ofSeconds(10));
		mesh.listen((observer, event) -> {
			if (event instanceof MemberIncarnationChangedEvent changed) {
				refuted.add(changed.member().uri());
			}
		});
		mesh.network().into(1, Link.LAN.withLoss(1));
		mesh.run(Duration.ofMinutes(1));
		assertThat(mesh.views().alive(1)).isLessThanOrEqualTo(1);
		assertThat(refuted).hasSizeLessThanOrEqualTo(1);
	}

	@Test
	void mixedClusterDetectsCrashesInTime() {
		SimulatedMesh mesh = half().build().startJoined();
		mesh.run(Duration.ofSeconds(10));
		mesh.crashHost(7).runUntil(Conditions.everyoneSees(7, MemberStatus.DEAD)).within(Duration.ofSeconds(12));
		mesh.crashHost(8).runUntil(Conditions.everyoneSees(8, MemberStatus.DEAD)).within(Duration.ofSeconds(12));
	}

	private static SimulatedMeshBuilder half() {
		SimulatedMeshBuilder half = mesh(MembershipOptions.REFERENCE);
		for (int member = 1; member <= SIZE; member += 2) {
			half.options(member, LIFEGUARD);
		}
		return half;
	}

	private static SimulatedMeshBuilder mesh(MembershipOptions options) {
		return SimulatedMesh.builder().size(SIZE).seed(3).options(options);
	}

	/** Counts how often a healthy member sees another healthy member dead. */
	private static int deathsOfHealthy(Supplier<SimulatedMeshBuilder> builder) {
		return IntStream.rangeClosed(1, MESHES).map((seed) -> deathsOfHealthy(builder.get().seed(seed))).sum();
	}

	private static int deathsOfHealthy(SimulatedMeshBuilder builder) {
		SimulatedMesh mesh = builder.build().allow(Invariant.NO_FALSE_DEATHS).startJoined();
		mesh.run(Duration.ofSeconds(5));
		for (int member = 1; member <= SLOW; member++) {
			int slow = member;
			mesh.after(SPELL.multipliedBy(member).dividedBy(SLOW), (now) -> slowDown(now, slow));
		}
		return mesh.run(Duration.ofSeconds(40))
			.changes((change) -> change.status() == MemberStatus.DEAD && change.subject() > SLOW
					&& change.observer() > SLOW)
			.size();
	}

	/** Repeatedly holds back all messages from and to a member, with short breaks. */
	private static void slowDown(SimulatedMesh mesh, int member) {
		long end = mesh.elapsed().plus(SPELL).toNanos();
		Link waiting = Link.LAN
			.withLatency((random) -> Math.max(0, end - mesh.elapsed().toNanos()) + Link.LAN.latency().draw(random));
		mesh.network().into(member, waiting).outOf(member, waiting);
		mesh.after(SPELL, (now) -> now.network().into(member, null).outOf(member, null));
		mesh.after(SPELL.plus(WELL), (now) -> slowDown(now, member));
	}

}
