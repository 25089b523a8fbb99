package io.membership.test;

import java.time.Duration;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

import io.membership.DropReason;
import io.membership.MembershipExtension;
import io.membership.MembershipObserver.MessageType;
import io.membership.MembershipOptions;
import org.junit.jupiter.api.Test;

import static io.membership.MemberStatus.ALIVE;
import static io.membership.MemberStatus.DEAD;
import static io.membership.MemberStatus.LEFT;
import static io.membership.test.Conditions.allSeeAll;
import static io.membership.test.Conditions.both;
import static io.membership.test.Conditions.everyoneSees;
import static io.membership.test.Conditions.everyoneSeesPayload;
import static io.membership.test.Conditions.viewsAreEqual;
import static io.membership.test.TestSeeds.vary;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the gossip extension, which sends updates between probes, including in clusters
 * where only half of the members use it.
 */
class GossipTests {

	private static final MembershipOptions ON = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.GOSSIP))
		.build();

	private static final Duration SECOND = Duration.ofSeconds(1);

	private static final int SIZE = 50;

	@Test
	void payloadChangeReachesAllMembersWithinASecond() {
		SimulatedMesh cluster = joined(11);
		Outcome changed = cluster.setPayload(7, "k", "v").runUntil(everyoneSeesPayload(7, "k", "v")).within(SECOND);
		assertThat(changed.took()).as(cluster.toString()).isLessThan(SECOND);
	}

	@Test
	void thirtyPercentLossBarelyDelaysAnUpdate() {
		SimulatedMesh cluster = joined(12).allow(Invariant.NO_FALSE_DEATHS);
		cluster.network().everywhere(Link.LAN.withLoss(0.3));
		cluster.setPayload(7, "k", "v").runUntil(everyoneSeesPayload(7, "k", "v")).within(SECOND.multipliedBy(2));
	}

	@Test
	void joinReachesAllMembersWithinTwoSeconds() {
		SimulatedMesh cluster = SimulatedMesh.builder().size(SIZE).seed(vary(13)).options(ON).build().startJoined();
		cluster.leave(SIZE).run(SECOND.multipliedBy(5));
		cluster.start(SIZE, 1).runUntil(everyoneSees(SIZE, ALIVE)).within(SECOND.multipliedBy(2));
	}

	@Test
	void twoClustersMergeWithinSeconds() {
		SimulatedMesh cluster = SimulatedMesh.builder().size(30).seed(vary(14)).options(ON).build();
		IntStream.rangeClosed(1, 15).forEach((member) -> cluster.start(member, 1));
		IntStream.rangeClosed(16, 30).forEach((member) -> cluster.start(member, 16));
		cluster.run(SECOND.multipliedBy(20));
		cluster.call(1, (protocol) -> protocol.contact(cluster.uri(16)));
		cluster.runUntil(both(allSeeAll(), viewsAreEqual())).within(SECOND.multipliedBy(5));
	}

	@Test
	void idleMembersSendNoGossip() {
		SimulatedMesh cluster = joined(15);
		Traffic idle = cluster.run(SECOND.multipliedBy(5)).traffic();
		assertThat(idle.datagrams()).as(cluster.toString())
			.containsEntry(MessageType.GOSSIP, 0L)
			.containsEntry(MessageType.LEAVE, 0L);
	}

	@Test
	void updatesSpreadWhenHalfOfTheMembersLackTheExtension() {
		SimulatedMesh cluster = mixed(16);
		cluster.setPayload(7, "k", "has it")
			.runUntil(everyoneSeesPayload(7, "k", "has it"))
			.within(SECOND.multipliedBy(5));
		cluster.setPayload(8, "k", "has not")
			.runUntil(everyoneSeesPayload(8, "k", "has not"))
			.within(SECOND.multipliedBy(5));
		cluster.leave(9).runUntil(everyoneSees(9, LEFT)).within(SECOND);
		cluster.crash(10).runUntil(everyoneSees(10, DEAD)).within(SECOND.multipliedBy(20));
		cluster.restart(10).runUntil(allSeeAll()).within(SECOND.multipliedBy(20));
		cluster.runUntil(viewsAreEqual()).within(SECOND.multipliedBy(20));
	}

	@Test
	void gossipMessagesGoOnlyToMembersThatSupportThem() {
		SimulatedMesh cluster = mixed(17);
		Traffic traffic = cluster.setPayload(7, "k", "v").run(SECOND.multipliedBy(5)).traffic();
		assertThat(traffic.datagrams().get(MessageType.GOSSIP)).as(cluster.toString()).isPositive();
		assertThat(traffic.datagrams().get(MessageType.LEAVE)).as(cluster.toString()).isPositive();
		assertThat(cluster.traffic().dropped()).as(cluster.toString()).containsEntry(DropReason.UNKNOWN_TYPE, 0L);
	}

	@Test
	void extensionCanBeToggledWhileUpdatesArePending() {
		SimulatedMesh cluster = joined(18);
		cluster.setPayload(7, "k", "v").run(Duration.ofMillis(1));
		setOptions(cluster, MembershipOptions.REFERENCE, (_) -> true);
		cluster.runUntil(both(everyoneSeesPayload(7, "k", "v"), viewsAreEqual())).within(SECOND.multipliedBy(30));
		cluster.setPayload(8, "k", "v").run(Duration.ofMillis(1));
		setOptions(cluster, ON, (_) -> true);
		cluster.runUntil(both(everyoneSeesPayload(8, "k", "v"), viewsAreEqual())).within(SECOND.multipliedBy(5));
	}

	/** Returns a converged, idle cluster. */
	private static SimulatedMesh joined(long seed) {
		SimulatedMesh cluster = SimulatedMesh.builder().size(SIZE).seed(vary(seed)).options(ON).build().startJoined();
		cluster.run(SECOND.multipliedBy(4));
		return cluster;
	}

	/**
	 * Returns a cluster in which the odd-numbered members use the extension and have
	 * announced it.
	 */
	private static SimulatedMesh mixed(long seed) {
		SimulatedMesh cluster = SimulatedMesh.builder()
			.size(SIZE)
			.seed(vary(seed))
			.options(MembershipOptions.REFERENCE)
			.build()
			.startJoined();
		setOptions(cluster, ON, (member) -> member % 2 != 0);
		cluster.run(SECOND.multipliedBy(10));
		return cluster;
	}

	private static void setOptions(SimulatedMesh cluster, MembershipOptions options, IntPredicate selected) {
		IntStream.rangeClosed(1, cluster.size())
			.filter(selected)
			.forEach((member) -> cluster.call(member, (protocol) -> protocol.setOptions(options)));
	}

}
