package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.packet.Message;
import io.membership.swim.join.ClusterJoiner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how a restarted node contacts the members that it knew before.
 */
class RejoiningTests {

	private static final Duration MOMENT = Duration.ofMillis(2);

	/** The time that the node needs to contact two formerly known members once each. */
	private static final Duration ROUND = Duration.ofMillis(102);

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(3);

	private final VirtualNode node = this.cluster.node(1).begin();

	private final FakePeer one = this.cluster.peer(2);

	private final FakePeer other = this.cluster.peer(3);

	@Test
	void contactsArePingedSequentially() {
		rejoin(this.one.uri(), this.other.uri());
		this.cluster.advance(MOMENT);
		assertThat(joinPings(this.one) + joinPings(this.other)).isEqualTo(1);
		this.cluster.advance(Duration.ofMillis(50));
		assertThat(List.of(joinPings(this.one), joinPings(this.other))).containsExactly(1, 1);
	}

	@Test
	void contactIsNotAMemberUntilItAnswers() {
		rejoin(this.one.uri());
		this.cluster.advance(Duration.ofMinutes(1));
		assertThat(this.node.statusOf(this.one)).isNull();
	}

	@Test
	void contactThatIsAlreadyAMemberIsSkipped() {
		rejoin(this.one.uri(), this.other.uri());
		this.cluster.advance(MOMENT);
		FakePeer contacted = (joinPings(this.one) == 1) ? this.one : this.other;
		FakePeer waiting = (contacted == this.one) ? this.other : this.one;
		contacted.gossip(this.node.uri(), contacted.alive(1), waiting.alive(1));
		this.cluster.advance(Duration.ofMillis(900));
		assertThat(joinPings(waiting)).isZero();
	}

	@Test
	@Tag("slow")
	void isolatedNodeRetriesIndefinitely() {
		rejoin(this.one.uri(), this.other.uri());
		this.cluster.advance(Duration.ofHours(10));
		this.one.clearReceived();
		this.cluster.advance(Duration.ofSeconds(32));
		assertThat(joinPings(this.one)).isPositive();
	}

	@Test
	void backoffDoublesUpToThirtySeconds() {
		rejoin(this.one.uri());
		List<Double> pauses = new ArrayList<>();
		for (int round = 1; round <= 8; round++) {
			int expected = round;
			pauses.add(this.cluster
				.until("join ping " + expected, Duration.ofSeconds(40), () -> joinPings(this.one) == expected)
				.toNanos() / 1e9);
		}
		double[] longest = { 0, 1, 2, 4, 8, 16, 30, 30 };
		assertThat(IntStream.range(1, 8)).allSatisfy(
				(round) -> assertThat(pauses.get(round)).isBetween(longest[round] * 0.8, longest[round] + 0.06));
	}

	@Test
	void joinedNodeRetriesMissingContactsForFiveRounds() {
		this.other.answering();
		rejoin(this.one.uri());
		this.other.gossip(this.node.uri(), this.other.alive(1));
		this.cluster.advance(Duration.ofHours(1));
		assertThat(this.node.statusOf(this.other)).isEqualTo(MemberStatus.ALIVE);
		assertThat(joinPings(this.one)).isEqualTo(5);
	}

	@Test
	void nodeThatBecomesIsolatedAgainKeepsRetrying() {
		rejoin(this.one.uri());
		this.other.gossip(this.node.uri(), this.other.alive(1));
		this.cluster.advance(ROUND);
		this.other.gossip(this.node.uri(), this.other.rumor(MemberStatus.DEAD, 1));
		this.cluster.advance(Duration.ofMinutes(10));
		assertThat(joinPings(this.one)).isGreaterThan(10);
	}

	@Test
	void numberOfContactsIsLimited() {
		VirtualNode rejoining = this.cluster.node(1);
		rejoining.begin();
		List<FakePeer> peers = IntStream.rangeClosed(101, 300).mapToObj(this.cluster::peer).toList();
		rejoining.protocol().rejoin(peers.stream().map(FakePeer::uri).toList());
		this.cluster.advance(Duration.ofMinutes(10));
		assertThat(peers.stream().filter((peer) -> joinPings(peer) > 0)).hasSize(64);
	}

	@Test
	void nodesChooseDifferentContacts() {
		Set<MemberUri> contacts = new HashSet<>();
		List<FakePeer> peers = IntStream.rangeClosed(101, 300).mapToObj(this.cluster::peer).toList();
		peers.forEach((peer) -> contacts.add(peer.uri()));
		for (int number = 4; number <= 20; number++) {
			this.cluster.node(number).begin().protocol().rejoin(contacts);
		}
		this.cluster.advance(Duration.ofSeconds(5));
		assertThat(peers.stream().filter((peer) -> joinPings(peer) > 0)).hasSizeGreaterThan(190);
	}

	@Test
	void stoppedNodeStopsRetrying() {
		rejoin(this.one.uri());
		this.cluster.advance(ROUND);
		this.node.protocol().stop();
		this.cluster.advance(Duration.ofMinutes(10));
		assertThat(joinPings(this.one)).isEqualTo(1);
	}

	@Test
	void nodeWithoutContactsSendsNoJoinPings() {
		rejoin();
		this.cluster.advance(Duration.ofMinutes(10));
		assertThat(probes()).isEqualTo(600);
	}

	/** The cluster has no seed nodes, and half of all packets are lost at first. */
	@ParameterizedTest
	@ValueSource(longs = { 1, 2, 3 })
	void clusterFormsAgainAfterAFullRestart(long seed) {
		VirtualSwimCluster restarting = new VirtualSwimCluster(seed);
		restarting.setLossEverywhere(0.5);
		int size = 30;
		List<MemberUri> all = IntStream.rangeClosed(1, size).mapToObj(SwimTestData::uri).toList();
		List<VirtualNode> nodes = new ArrayList<>();
		for (int number = 1; number <= size; number++) {
			VirtualNode restarted = restarting.node(number, MembershipOptions.DEFAULTS);
			nodes.add(restarted);
			MemberUri self = uri(number);
			restarting.time().schedule(Duration.ofMillis(number * 100L), () -> {
				restarted.begin();
				restarted.protocol().rejoin(all.stream().filter((uri) -> !uri.equals(self)).toList());
			});
		}
		restarting.advance(Duration.ofSeconds(4));
		restarting.setLossEverywhere(0);
		restarting.until("all see all", Duration.ofSeconds(30),
				() -> nodes.stream().allMatch((node) -> node.seesAlive(size)));
	}

	private void rejoin(MemberUri... contacts) {
		this.node.protocol().rejoin(List.of(contacts));
	}

	private int probes() {
		return this.node.environment().counts().probed().size();
	}

	private static int joinPings(FakePeer peer) {
		return peer.received(Message.Ping.class).size();
	}

}
