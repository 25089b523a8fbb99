package io.membership.test;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import io.membership.MemberStatus;
import io.membership.MembershipOptions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.membership.test.Conditions.allSeeAll;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests members that resume after such a long pause that the other members have reaped
 * the dead members meanwhile.
 */
class SuspendedMachineTests {

	private static final Duration FORGET_AFTER = Duration.ofMinutes(2);

	private static final int SIZE = 24;

	private static final int FIRST_OF_THE_GONE = 17;

	@ParameterizedTest
	@ValueSource(ints = { 130, 200, 250, 400 })
	void resumedMembersDoNotResurrectMembersThatLeftOrCrashed(int seconds) {
		SimulatedMesh mesh = SimulatedMesh.builder()
			.size(SIZE)
			.seed(seconds)
			.options(MembershipOptions.builder().forgetAfter(FORGET_AFTER).build())
			.build()
			.startAll();
		mesh.runUntil(allSeeAll()).within(Duration.ofSeconds(30));
		List<Integer> suspended = List.of(3, 4, 5);
		suspended.forEach(mesh::freeze);
		IntStream.rangeClosed(FIRST_OF_THE_GONE, SIZE).forEach((member) -> {
			if (member % 2 == 0) {
				mesh.leave(member);
			}
			else {
				mesh.crashHost(member);
			}
		});
		mesh.allow(Invariant.NO_FALSE_DEATHS).run(Duration.ofSeconds(seconds));
		suspended.forEach(mesh::thaw);
		Outcome after = mesh.runUntil(allSeeAll()).within(Duration.ofSeconds(10));
		assertThat(after.changes((change) -> !suspended.contains(change.observer())
				&& change.subject() >= FIRST_OF_THE_GONE && change.status() != null))
			.as("%s", mesh)
			.isEmpty();
		assertThat(IntStream.range(FIRST_OF_THE_GONE, SIZE + 1).mapToObj((member) -> mesh.views().status(3, member)))
			.as("%s", mesh)
			.doesNotContain(MemberStatus.ALIVE, MemberStatus.SUSPECT);
	}

}
