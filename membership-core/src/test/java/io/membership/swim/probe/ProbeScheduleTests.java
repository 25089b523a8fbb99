package io.membership.swim.probe;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.swim.NoOpListeners;
import io.membership.swim.ProtocolFixture;
import io.membership.swim.VirtualEnvironment;
import io.membership.swim.VirtualSwimCluster;
import io.membership.swim.state.MemberTable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static io.membership.swim.SwimTestData.EVIDENCE;
import static io.membership.swim.SwimTestData.alive;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the order in which {@link ProbeSchedule} selects probe targets (SWIM §4.3).
 */
class ProbeScheduleTests {

	private final VirtualEnvironment environment = VirtualEnvironment.isolated();

	private final ProtocolFixture context = NoOpListeners.fixture(this.environment, () -> this.options, uri(1));

	private final MemberTable table = this.context.table();

	private MembershipOptions options = MembershipOptions.REFERENCE;

	private final ProbeSchedule schedule = this.context.newProbeSchedule();

	@BeforeEach
	void addTenMembers() {
		for (int i = 1; i <= 10; i++) {
			this.table.apply(alive(i), EVIDENCE);
		}
	}

	@Test
	void everyRoundProbesEachMemberOnce() {
		for (int round = 0; round < 5; round++) {
			assertThat(next(10)).containsExactlyInAnyOrderElementsOf(uris(1, 10));
		}
	}

	@Test
	void theNodeProbesItself() {
		assertThat(next(10)).contains(uri(1));
	}

	@Test
	void everyRoundHasADifferentOrder() {
		Set<List<MemberUri>> orders = new HashSet<>();
		for (int round = 0; round < 5; round++) {
			orders.add(next(10));
		}
		assertThat(orders).hasSize(5);
	}

	@ParameterizedTest
	@EnumSource(names = "LEFT", mode = EnumSource.Mode.EXCLUDE)
	void memberThatHasNotLeftIsProbed(MemberStatus status) {
		this.table.apply(rumor(uri(5), status, 2), EVIDENCE);
		assertThat(next(10)).contains(uri(5));
	}

	@Test
	void memberThatLeftIsNotProbed() {
		this.table.apply(rumor(uri(5), MemberStatus.LEFT, 1), EVIDENCE);
		assertThat(next(18)).hasSize(18).doesNotContain(uri(5));
	}

	@Test
	void memberThatLeavesDuringARoundIsSkipped() {
		this.options = VirtualSwimCluster.MINIMAL_EXTENSIONS;
		MemberUri first = next(1).get(0);
		uris(1, 10).stream()
			.filter((uri) -> !uri.equals(first) && !uri.equals(uri(1)))
			.forEach((uri) -> this.table.apply(rumor(uri, MemberStatus.LEFT, 1), EVIDENCE));
		assertThat(next(3)).containsOnly(first);
	}

	@Test
	void memberThatIsRemovedDuringARoundIsSkipped() {
		MemberUri first = next(1).get(0);
		uris(2, 10).stream().filter((uri) -> !uri.equals(first)).forEach((uri) -> this.table.remove(uri, EVIDENCE));
		assertThat(next(3)).containsOnly(first, uri(1));
	}

	@Test
	void newMemberIsNotProbedInTheCurrentRound() {
		next(1);
		this.table.apply(alive(11), EVIDENCE);
		assertThat(next(9)).doesNotContain(uri(11));
	}

	@Test
	void newMemberIsProbedInTheNextRound() {
		next(1);
		this.table.apply(alive(11), EVIDENCE);
		next(9);
		assertThat(next(11)).contains(uri(11));
	}

	@Test
	void thereIsNoTargetIfAllMembersLeft() {
		uris(1, 10).forEach((uri) -> this.table.apply(rumor(uri, MemberStatus.LEFT, 1), EVIDENCE));
		assertThat(this.schedule.next()).isNull();
	}

	@Test
	void withExtensionsEachLiveMemberHasOneProberPerPeriod() {
		enable(MembershipExtension.LOCAL_HEALTH);
		List<ProbeSchedule> schedules = uris(1, 10).stream().map(this::scheduleOf).toList();
		for (int period = 0; period < 20; period++) {
			assertThat(schedules.stream().map(ProbeSchedule::next)).containsExactlyInAnyOrderElementsOf(uris(1, 10));
			this.environment.time().advance(this.options.protocolPeriod());
		}
	}

	private ProbeSchedule scheduleOf(MemberUri self) {
		ProtocolFixture view = NoOpListeners.fixture(this.environment, () -> this.options, self);
		uris(1, 10).forEach((uri) -> view.table().apply(rumor(uri, MemberStatus.ALIVE, 1), EVIDENCE));
		return view.newProbeSchedule();
	}

	@Test
	void withExtensionsNewMembersAreProbedInTheFollowingPeriods() {
		enable(MembershipExtension.LOCAL_HEALTH);
		next(1);
		for (int i = 11; i <= 40; i++) {
			this.table.apply(alive(i), EVIDENCE);
		}
		assertThat(next(500)).containsAll(uris(2, 40)).doesNotContain(uri(1));
	}

	@Test
	void deadMembersGetOneProbeInFive() {
		enable(MembershipExtension.FORGETTING);
		uris(3, 10).forEach(this::kill);
		List<Boolean> dead = next(500).stream().map((uri) -> uris(3, 10).contains(uri)).toList();
		assertThat(dead).filteredOn((isDead) -> isDead).hasSize(100);
		for (int i = 0; i + 5 <= dead.size(); i++) {
			assertThat(dead.subList(i, i + 5)).filteredOn((isDead) -> isDead).hasSizeLessThanOrEqualTo(1);
		}
	}

	@Test
	void isolatedNodeProbesDeadMembers() {
		enable(MembershipExtension.FORGETTING);
		uris(2, 10).forEach(this::kill);
		assertThat(next(10)).containsAll(uris(2, 10));
	}

	@Test
	void deadMembersAreProbedEqually() {
		enable(MembershipExtension.FORGETTING);
		uris(3, 10).forEach(this::kill);
		Map<MemberUri, Long> probes = next(1000).stream()
			.collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
		assertThat(uris(3, 10)).allSatisfy((uri) -> assertThat(probes.get(uri)).isBetween(23L, 27L));
		assertThat(probes.get(uri(2))).isBetween(790L, 810L);
	}

	@Test
	void singleDeadMemberIsProbedAsOftenAsLiveMembers() {
		enable(MembershipExtension.FORGETTING);
		kill(uri(10));
		List<MemberUri> probed = next(1000);
		assertThat(probed).filteredOn(uri(10)::equals).hasSizeBetween(90, 100);
	}

	@Test
	void revivedMemberIsProbedAtTheNormalRate() {
		enable(MembershipExtension.FORGETTING);
		uris(3, 10).forEach(this::kill);
		next(20);
		uris(3, 10).forEach((uri) -> this.table.apply(rumor(uri, MemberStatus.ALIVE, 2), EVIDENCE));
		next(2);
		List<MemberUri> probed = next(1000);
		assertThat(uris(2, 10)).allSatisfy((uri) -> assertThat(probed).filteredOn(uri::equals).hasSizeBetween(80, 140));
	}

	@Test
	void deadMembersAreProbedAtTheNormalRateAfterReapingIsDisabled() {
		enable(MembershipExtension.FORGETTING);
		uris(3, 10).forEach(this::kill);
		next(20);
		this.options = MembershipOptions.REFERENCE;
		next(10);
		assertThat(next(100)).filteredOn(uris(3, 10)::contains).hasSizeBetween(75, 85);
	}

	private void enable(MembershipExtension extension) {
		this.options = MembershipOptions.REFERENCE.toBuilder().extensions(Set.of(extension)).build();
	}

	private void kill(MemberUri uri) {
		this.table.apply(rumor(uri, MemberStatus.DEAD, 1), EVIDENCE);
	}

	/** Returns the targets of the next {@code count} periods. */
	private List<MemberUri> next(int count) {
		List<MemberUri> targets = new ArrayList<>();
		for (int i = 0; i < count; i++) {
			this.environment.time().advance(this.options.protocolPeriod());
			targets.add(this.schedule.next());
		}
		return targets;
	}

	private static List<MemberUri> uris(int first, int last) {
		List<MemberUri> uris = new ArrayList<>();
		for (int i = first; i <= last; i++) {
			uris.add(uri(i));
		}
		return uris;
	}

}
