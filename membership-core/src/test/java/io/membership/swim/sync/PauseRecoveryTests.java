package io.membership.swim.sync;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.packet.Message;
import io.membership.packet.Message.Capability;
import io.membership.packet.Rumor;
import io.membership.swim.FakePeer;
import io.membership.swim.VirtualNode;
import io.membership.swim.VirtualSwimCluster;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how a node treats its member list after a very long pause. During such a pause,
 * other nodes may have reaped members that died or left. The tests call a member
 * <em>stale</em> if the node has had no news of that member since the pause.
 */
class PauseRecoveryTests {

	private static final Duration FORGET_AFTER = Duration.ofMinutes(10);

	private static final MembershipOptions FORGETTING = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.FORGETTING, MembershipExtension.PAUSE_AWARENESS))
		.forgetAfter(FORGET_AFTER)
		.build();

	/**
	 * The time that the node needs to resume: long enough for a protocol period to begin
	 * and for queued packets to be read.
	 */
	private static final Duration RESUME_TIME = Duration.ofMillis(1200);

	/** The time that the node needs to probe every peer. */
	private static final Duration ROUND = Duration.ofSeconds(4);

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(31);

	private final VirtualNode node = this.cluster.node(1, FORGETTING);

	private final FakePeer observer = this.cluster.peer(2).answering();

	private final FakePeer peer = this.cluster.peer(3).answering();

	@BeforeEach
	void begin() {
		this.node.begin(this.observer, this.peer);
		run(Duration.ofMillis(5500));
	}

	@Test
	void staleMemberIsNotGossiped() {
		this.peer.stopAnswering();
		suspendFor(FORGET_AFTER);
		run(Duration.ofMinutes(2));
		assertThat(gossipedMembers()).doesNotContain(this.peer.uri());
	}

	@Test
	void unresponsiveStaleMemberIsDeadLocally() {
		this.peer.stopAnswering();
		suspendFor(FORGET_AFTER);
		run(ROUND);
		assertThat(this.node.statusOf(this.peer)).isEqualTo(MemberStatus.DEAD);
	}

	@Test
	void staleMemberThatAnswersIsGossipedAgain() {
		suspendFor(FORGET_AFTER);
		run(ROUND);
		assertThat(gossipedMembers()).contains(this.peer.uri());
	}

	@ParameterizedTest
	@EnumSource(names = { "ALIVE", "SUSPECT", "DEAD", "LEFT" })
	void staleMemberThatOthersMentionIsGossipedAgain(MemberStatus status) {
		this.observer.announcing(Capability.GOSSIP.bit()).introduceTo(this.node);
		this.peer.stopAnswering();
		suspendFor(FORGET_AFTER);
		run(RESUME_TIME);
		this.observer.gossip(this.node.uri(), this.peer.rumor(status, 1));
		run(Duration.ofSeconds(30));
		assertThat(gossipedMembers()).contains(this.peer.uri());
	}

	@Test
	void packetsQueuedDuringThePauseAreStale() {
		this.peer.stopAnswering();
		this.observer.gossip(this.node.uri(), this.peer.rumor(MemberStatus.ALIVE, 2));
		suspendFor(FORGET_AFTER);
		run(Duration.ofMinutes(2));
		assertThat(gossipedMembers()).doesNotContain(this.peer.uri());
	}

	@Test
	void processPauseIsTreatedLikeAMachineSuspension() {
		this.peer.stopAnswering();
		this.observer.clearReceived();
		this.cluster.time().freeze(FORGET_AFTER);
		run(Duration.ofMinutes(2));
		assertThat(gossipedMembers()).doesNotContain(this.peer.uri());
	}

	@Test
	void shorterPauseChangesNothing() {
		this.peer.stopAnswering();
		suspendFor(FORGET_AFTER.minusMinutes(1));
		run(ROUND);
		assertThat(gossipedMembers()).contains(this.peer.uri());
	}

	@Test
	void withoutTheExtensionNothingIsStale() {
		this.node.protocol()
			.setOptions(FORGETTING.toBuilder().extensions(Set.of(MembershipExtension.PAUSE_AWARENESS)).build());
		this.peer.stopAnswering();
		suspendFor(FORGET_AFTER);
		run(ROUND);
		assertThat(gossipedMembers()).contains(this.peer.uri());
	}

	/** To the node, a jump of the wall clock looks the same as a suspended machine. */
	@Test
	void clockJumpDoesNotReapMembers() {
		FakePeer dead = this.cluster.peer(4);
		this.observer.gossip(this.node.uri(), dead.rumor(MemberStatus.ALIVE, 1));
		run(Duration.ofMillis(1));
		this.observer.reportDeparted(this.node.uri(), dead.rumor(MemberStatus.DEAD, 1));
		run(Duration.ofSeconds(1));
		int events = this.node.events().size();
		this.node.environment().setClockAhead(Duration.ofDays(365 * 50));
		run(FORGET_AFTER.dividedBy(2));
		assertThat(this.node.events()).hasSize(events);
		assertThat(this.node.statusOf(dead)).isEqualTo(MemberStatus.DEAD);
	}

	@Test
	void aClockThatIsSetBackChangesNothing() {
		this.node.environment().setClockAhead(FORGET_AFTER.multipliedBy(-2));
		this.observer.clearReceived();
		run(ROUND);
		assertThat(gossipedMembers()).contains(this.peer.uri());
	}

	@Test
	void restOfALongResponseToTarantoolIsDiscarded() {
		this.node.protocol().setOptions(MembershipOptions.DEFAULTS.toBuilder().forgetAfter(FORGET_AFTER).build());
		for (int number = 10; number < 500; number++) {
			this.node.protocol().addMember(VirtualSwimCluster.uri(number));
		}
		this.observer.send(this.node.uri(), new Message.SyncRequest(this.observer.uri(), List.of(), List.of()));
		run(PacedSender.INTERVAL.plusMillis(5));
		assertThat(this.observer.received(Message.SyncAck.class)).hasSize(3);
		suspendFor(FORGET_AFTER);
		run(Duration.ofMillis(90));
		assertThat(this.observer.received(Message.SyncAck.class)).isEmpty();
	}

	/**
	 * Simulates a suspension: the wall clock advances and the monotonic clock does not.
	 */
	private void suspendFor(Duration time) {
		this.observer.clearReceived();
		this.node.environment().setClockAhead(time);
	}

	/** Returns the members that the node has gossiped about since it resumed. */
	private List<MemberUri> gossipedMembers() {
		return this.observer.received().stream().flatMap(PauseRecoveryTests::membersIn).toList();
	}

	private static Stream<MemberUri> membersIn(Message message) {
		Stream<Rumor> entries = (message instanceof Message.SyncRequest request) ? request.entries().stream()
				: Stream.of();
		return Stream.concat(entries, message.rumors().stream()).map(Rumor::uri);
	}

	private void run(Duration duration) {
		this.cluster.advance(duration);
	}

}
