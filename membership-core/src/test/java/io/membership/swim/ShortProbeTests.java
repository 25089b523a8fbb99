package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.membership.DropReason;
import io.membership.MemberStatus;
import io.membership.MembershipExtension;
import io.membership.MembershipObserver.ProbeOutcome;
import io.membership.MembershipOptions;
import io.membership.packet.CapabilityAnnouncement;
import io.membership.packet.Message;
import io.membership.packet.Message.Capability;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

import static io.membership.swim.SwimTestData.alive;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static io.membership.swim.SwimTestData.urisOf;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the short form of PING and ACK. Members use it with each other if both support
 * comparing hashes (digests) of their member lists.
 */
class ShortProbeTests {

	private static final MembershipOptions WITH_DIGEST = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.VIEW_DIGEST))
		.build();

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(41);

	private final VirtualNode node = this.cluster.node(1, WITH_DIGEST);

	private final FakePeer peer = this.cluster.peer(2);

	@Nested
	class OutgoingProbe {

		@Test
		void ofACapableMemberIsShort() {
			beginWithCapablePeer();
			assertThat(nextPing().rumors()).isEmpty();
		}

		@Test
		void carriesTheMemberListDigest() {
			beginWithCapablePeer();
			assertThat(nextPing().digest()).isEqualTo(digest());
		}

		@Test
		void takesFewBytes() {
			beginWithCapablePeer();
			nextPing();
			int last = peer().received().lastIndexOf(peer().last(Message.ShortPing.class));
			int withoutSender = peer().sizes().get(last) - node().uri().toString().length();
			assertThat(withoutSender).isLessThanOrEqualTo(18);
		}

		@Test
		void ofATarantoolMemberIsInTheFullForm() {
			node().begin(peer().answering());
			run(5000);
			assertThat(peer().received(Message.ShortPing.class)).isEmpty();
			assertThat(peer().received(Message.Ping.class)).isNotEmpty();
		}

		@Test
		void ofADeadMemberIsInTheFullForm() {
			beginWithCapablePeer();
			peer().gossip(node().uri(), peer().rumor(MemberStatus.DEAD, 1));
			run(1);
			peer().clearReceived();
			run(5000);
			assertThat(peer().received(Message.ShortPing.class)).isEmpty();
			assertThat(peer().received(Message.Ping.class)).isNotEmpty();
		}

		@Test
		void ofANodeThatIsNotAliveIsInTheFullForm() {
			beginWithCapablePeer();
			node().declareSelf(MemberStatus.SUSPECT);
			run(10);
			peer().clearReceived();
			run(10_000);
			assertThat(peer().received(Message.ShortPing.class)).isEmpty();
		}

		@Test
		void withoutATimeoutIsInTheFullForm() {
			beginWithCapablePeer();
			node().protocol().setOptions(WITH_DIGEST.toBuilder().ackTimeout(Duration.ZERO).build());
			run(10);
			peer().clearReceived();
			run(3000);
			assertThat(peer().received(Message.ShortPing.class)).isEmpty();
		}

		@Test
		void carriesBothMemberStatesWhileTheDigestsDiffer() {
			beginWithCapablePeer();
			node().protocol().setPayload(Map.of("k", "v"));
			run(1);
			exhaustRumors();
			Message.ShortPing ping = nextPing();
			assertThat(urisOf(ping.rumors())).containsExactly(peer().uri(), node().uri());
			answer(digest(), ping.sequence());
			run(1);
			assertThat(nextPing().rumors()).isEmpty();
		}

		@Test
		void carriesRumors() {
			beginWithCapablePeer();
			FakePeer other = cluster().peer(7);
			other.gossip(node().uri(), rumor(uri(8), MemberStatus.LEFT, 4).withTimeToLive(5));
			run(1);
			assertThat(urisOf(nextPing().rumors())).contains(uri(8));
		}

		@Test
		void ofThisNodeItselfIsShortAsWell() {
			node().begin();
			int before = node().environment().counts().probed().size();
			run(10_000);
			assertThat(node().environment().counts().probed()).hasSizeGreaterThan(before)
				.allMatch((outcome) -> outcome == ProbeOutcome.DIRECT);
			assertThat(cluster().largestPacketSize()).isLessThan(60);
		}

		@Test
		void isMatchedToItsAckByTargetAndSequenceNumber() {
			beginWithCapablePeer();
			Message.ShortPing ping = nextPing();
			int before = answered();
			answer(ping.digest(), (ping.sequence() + 1) % 65536);
			FakePeer other = cluster().peer(7);
			other.send(node().uri(), new Message.ShortAck(other.uri(), ping.sequence(), 0, 1, List.of()));
			run(1);
			assertThat(answered()).isEqualTo(before);
			assertThat(node().environment().recheckedAddresses()).as("members whose address is rechecked")
				.contains(peer().uri());
			answer(ping.digest(), ping.sequence());
			run(1);
			assertThat(answered()).isEqualTo(before + 1);
		}

		@Test
		void measuresTheClockDelta() {
			beginWithCapablePeer();
			Message.ShortPing ping = nextPing();
			long ahead = cluster().time().micros() + 1_000_000;
			peer().send(node().uri(),
					new Message.ShortAck(peer().uri(), ping.sequence(), ping.digest(), ahead, List.of()));
			run(1);
			assertThat(node().member(peer().uri()).clockDelta()).isBetween(Duration.ofMillis(999),
					Duration.ofMillis(1001));
		}

	}

	@Nested
	class UnansweredShortPing {

		@Test
		void isFollowedByTheFullFormOfTheSameProbe() {
			beginWithCapablePeer();
			nextPing();
			peer().clearReceived();
			run(201);
			assertThat(peer().received()).hasOnlyElementsOfType(Message.Ping.class).hasSize(1);
			Message.Ping ping = peer().last(Message.Ping.class);
			peer().ack(node().uri(), ping.data());
			run(900);
			assertThat(node().statusOf(peer())).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void causesNoSuspicionIfTarantoolReplacedTheMember() {
			beginWithCapablePeer();
			peer().answering();
			run(20_000);
			assertThat(node().environment().counts().transitions()).extracting("to").containsOnly(MemberStatus.ALIVE);
			peer().clearReceived();
			run(5000);
			assertThat(peer().received(Message.ShortPing.class)).isEmpty();
		}

		@Test
		void causesASuspicionIfTheMemberIsDown() {
			beginWithCapablePeer();
			nextPing();
			run(1500);
			assertThat(node().statusOf(peer())).isEqualTo(MemberStatus.SUSPECT);
		}

		@Test
		void aLateAnswerInTheShortFormCounts() {
			beginWithCapablePeer();
			Message.ShortPing ping = nextPing();
			run(500);
			answer(ping.digest(), ping.sequence());
			run(1000);
			assertThat(node().statusOf(peer())).isEqualTo(MemberStatus.ALIVE);
		}

	}

	@Nested
	class ShortPingResponse {

		@Test
		void toAnEqualDigestCarriesNoRumors() {
			beginWithCapablePeer();
			exhaustRumors();
			Message.ShortAck ack = answerTo(digest(), 65535);
			assertThat(ack.rumors()).isEmpty();
			assertThat(ack.sequence()).isEqualTo(65535);
			assertThat(ack.digest()).isEqualTo(digest());
			assertThat(ack.answeredAt()).isEqualTo(cluster().time().micros() - 800);
		}

		@Test
		void toADifferentDigestCarriesBothMemberStates() {
			beginWithCapablePeer();
			exhaustRumors();
			Message.ShortAck ack = answerTo(4711, 3);
			assertThat(urisOf(ack.rumors())).containsExactly(peer().uri(), node().uri());
			assertThat(ack.digest()).isEqualTo(digest());
		}

		@Test
		void toASuspectCarriesTheSuspicion() {
			beginWithCapablePeer();
			peer().gossip(node().uri(), peer().rumor(MemberStatus.SUSPECT, 1));
			run(1);
			exhaustRumors();
			assertThat(answerTo(digest(), 3).rumors()).first()
				.extracting(Rumor::status)
				.isEqualTo(MemberStatus.SUSPECT);
		}

		@Test
		void toANonMemberIntroducesThisNode() {
			node().begin();
			exhaustRumors();
			assertThat(urisOf(answerTo(4711, 3).rumors())).containsExactly(node().uri());
		}

		@Test
		void isNotSentWithoutTheExtension() {
			VirtualNode plain = cluster().node(3).begin();
			peer().send(plain.uri(), new Message.ShortPing(peer().uri(), 3, 0, List.of(alive(5))));
			run(1);
			assertThat(peer().received(Message.ShortAck.class)).isEmpty();
			assertThat(plain.environment().counts().dropped()).containsExactly(DropReason.UNKNOWN_TYPE);
			assertThat(plain.member(uri(5))).isNotNull();
		}

		@Test
		void isNotSentByANodeWithAnAllowList() {
			beginWithCapablePeer();
			node().protocol().setAllowedMembers(List.of(peer().uri()));
			peer().clearReceived();
			peer().send(node().uri(), new Message.ShortPing(peer().uri(), 3, 0, List.of()));
			run(3000);
			assertThat(peer().received(Message.ShortAck.class)).isEmpty();
			assertThat(peer().received(Message.ShortPing.class)).isEmpty();
			assertThat(CapabilityAnnouncement.ofSource(peer().last(Message.Ping.class).data())).isNull();
		}

		private Message.ShortAck answerTo(long digest, int sequence) {
			peer().send(node().uri(), new Message.ShortPing(peer().uri(), sequence, digest, List.of()));
			run(1);
			return peer().last(Message.ShortAck.class);
		}

	}

	@Nested
	class Filler {

		@Test
		void isSentOnlyToMembersThatCannotCompareDigests() {
			beginWithCapablePeer();
			FakePeer other = cluster().peer(7);
			other.gossip(node().uri(), other.alive(1), SwimTestData.aliveJavaMember(5),
					SwimTestData.aliveJavaMember(6));
			node().parts().table().updateMeasurements(peer().uri(), Capability.VIEW_DIGEST.bit());
			run(1);
			exhaustRumors();
			other.ping(node().uri());
			node().protocol().contact(peer().uri());
			run(1);
			assertThat(urisOf(other.last(Message.Ack.class).rumors())).contains(uri(5), uri(6), peer().uri());
			assertThat(urisOf(peer().last(Message.Ping.class).rumors())).containsExactly(peer().uri(), node().uri());
		}

	}

	@Test
	void mixedClusterStaysAlive() {
		List<VirtualNode> capable = List.of(this.node, this.cluster.node(3, WITH_DIGEST),
				this.cluster.node(4, WITH_DIGEST));
		List<VirtualNode> plain = List.of(this.cluster.node(5), this.cluster.node(6), this.cluster.node(7));
		capable.forEach((each) -> each.begin(plain.get(0)));
		plain.forEach((each) -> each.begin(plain.get(0)));
		run(30_000);
		for (VirtualNode each : capable) {
			assertThat(each.seesAlive(6)).as("%s in %s", each, this.cluster).isTrue();
			assertThat(each.environment().counts().probed()).containsOnly(ProbeOutcome.DIRECT);
		}
		plain.forEach((each) -> assertThat(each.environment().counts().dropped()).isEmpty());
	}

	private void beginWithCapablePeer() {
		this.node.begin();
		this.peer.gossip(this.node.uri(),
				this.peer.alive(1).with(RumorExtensionFields.ofSelf(Capability.VIEW_DIGEST.bit(), -1)));
		run(1);
		// Drain the startup rumors, then show the node that the digests match
		exhaustRumors();
		agree();
	}

	private void agree() {
		this.peer.send(this.node.uri(), new Message.ShortPing(this.peer.uri(), 0, digest(), List.of()));
		run(1);
	}

	/** Pings the node until it has no pending rumors left. */
	private void exhaustRumors() {
		FakePeer nonMember = this.cluster.peer(99);
		for (int i = 0; i < 100 && this.node.protocol().state().pendingRumors() > 0; i++) {
			nonMember.ping(this.node.uri());
			run(1);
		}
		assertThat(this.node.protocol().state().pendingRumors()).isZero();
	}

	private Message.ShortPing nextPing() {
		this.peer.clearReceived();
		this.cluster.until("the peer is probed", Duration.ofSeconds(4),
				() -> !this.peer.received(Message.ShortPing.class).isEmpty());
		return this.peer.last(Message.ShortPing.class);
	}

	private void answer(long digest, long sequence) {
		this.peer.send(this.node.uri(),
				new Message.ShortAck(this.peer.uri(), sequence, digest, this.cluster.time().micros(), List.of()));
	}

	private int answered() {
		return (int) this.node.environment()
			.counts()
			.probed()
			.stream()
			.filter((outcome) -> outcome == ProbeOutcome.DIRECT)
			.count();
	}

	private long digest() {
		return this.node.parts().capabilities().digest();
	}

	private VirtualSwimCluster cluster() {
		return this.cluster;
	}

	private VirtualNode node() {
		return this.node;
	}

	private FakePeer peer() {
		return this.peer;
	}

	private void run(int millis) {
		this.cluster.advance(Duration.ofMillis(millis));
	}

}
