package io.membership.swim;

import java.time.Duration;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.membership.MemberStatus;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.packet.CapabilityAnnouncement;
import io.membership.packet.Message;
import io.membership.packet.Message.Capability;
import io.membership.packet.ProbeData;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import org.junit.jupiter.api.Test;

import static io.membership.MembershipExtension.GOSSIP;
import static io.membership.MembershipExtension.IDENTITY;
import static io.membership.MembershipExtension.LOCAL_HEALTH;
import static io.membership.MembershipExtension.NEGATIVE_ACKS;
import static io.membership.MembershipExtension.VIEW_DIGEST;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how members announce and learn capabilities, which are the protocol extensions
 * that a member supports.
 */
class CapabilitiesTests {

	private static final int GOSSIP_AND_NACK = Capability.GOSSIP.bit() | Capability.PUBLICATIONS.bit()
			| Capability.HANDOVER.bit() | Capability.NEGATIVE_ACKS.bit();

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(31);

	@Test
	void nodeAnnouncesItsEnabledExtensions() {
		VirtualNode node = node(1, GOSSIP, NEGATIVE_ACKS, LOCAL_HEALTH);
		FakePeer peer = pingedPeer(node);
		assertThat(aboutSender(peer.last(Message.Ping.class))
			.hasExtensionFields(RumorExtensionFields.ofSelf(GOSSIP_AND_NACK, -1))).isTrue();
		assertThat(introduction(peer.last(Message.Ping.class).data(), "x"))
			.isEqualTo(new CapabilityAnnouncement(GOSSIP_AND_NACK, null, 0));
	}

	@Test
	void nodeWithIdentityAnnouncesItsBootId() {
		VirtualNode node = node(1, IDENTITY);
		Rumor myself = aboutSender(pingedPeer(node).last(Message.Ping.class));
		assertThat(myself.bootId()).isBetween(1L, RumorExtensionFields.MAX_BOOT_ID);
		assertThat(myself.extensionFields().capabilities()).isEqualTo(RumorExtensionFields.UNKNOWN);
	}

	@Test
	void nodeWithoutExtensionsAnnouncesNothing() {
		FakePeer peer = pingedPeer(node(1));
		Message.Ping ping = peer.last(Message.Ping.class);
		assertThat(ping.data().extra()).isEmpty();
		assertThat(ping.rumors()).allMatch((event) -> event.hasExtensionFields(RumorExtensionFields.NONE));
	}

	@Test
	void ackAnnouncesCapabilitiesIfThePingDid() {
		VirtualNode node = node(1, VIEW_DIGEST, GOSSIP, NEGATIVE_ACKS);
		FakePeer peer = pingedPeer(node);
		peer.send(node.uri(), ping(peer, node, Map.of("x", List.of(0L))));
		run(1);
		assertThat(introduction(peer.last(Message.Ack.class).data(), "y"))
			.extracting(CapabilityAnnouncement::capabilities)
			.isEqualTo(GOSSIP_AND_NACK | Capability.VIEW_DIGEST.bit());
	}

	@Test
	void ackToATarantoolNodeAnnouncesNoCapabilities() {
		VirtualNode node = node(1, GOSSIP);
		FakePeer peer = pingedPeer(node);
		peer.ping(node.uri());
		run(1);
		assertThat(peer.last(Message.Ack.class).data().extra()).isEmpty();
	}

	@Test
	void gossipedCapabilitiesAreRecordedAndForwarded() {
		VirtualNode node = node(1, GOSSIP);
		FakePeer peer = pingedPeer(node);
		FakePeer other = this.cluster.peer(3);
		other.gossip(node.uri(), other.alive(1), capable(peer, 2));
		run(1);
		assertThat(node.parts().capabilities().isSupportedBy(peer.uri(), Capability.GOSSIP)).isTrue();
		assertThat(node.parts().capabilities().isSupportedBy(other.uri(), Capability.GOSSIP)).isFalse();
		other.ping(node.uri());
		run(3000);
		assertThat(other.received(Message.Ping.class)).anySatisfy((ping) -> assertThat(ping.rumors()).anySatisfy(
				(event) -> assertThat(event.extensionFields().capabilities()).isEqualTo(Capability.GOSSIP.bit())));
	}

	@Test
	void rumorWithoutCapabilitiesKeepsTheKnownCapabilities() {
		VirtualNode node = node(1, GOSSIP);
		FakePeer peer = pingedPeer(node);
		peer.gossip(node.uri(), capable(peer, 2));
		peer.gossip(node.uri(), peer.rumor(MemberStatus.ALIVE, 3));
		run(1);
		assertThat(node.parts().capabilities().isSupportedBy(peer.uri(), Capability.GOSSIP)).isTrue();
	}

	@Test
	void ackWithoutCapabilitiesClearsTheKnownCapabilities() {
		VirtualNode node = node(1, GOSSIP);
		FakePeer peer = pingedPeer(node);
		peer.gossip(node.uri(), capable(peer, 2));
		run(1);
		peer.ack(node.uri(), node.parts().capabilities().withAnnouncement(lastPing(node, peer)));
		run(1);
		assertThat(node.parts().capabilities().isSupportedBy(peer.uri(), Capability.GOSSIP)).isFalse();
	}

	@Test
	void ackWithCapabilitiesSetsTheKnownCapabilities() {
		VirtualNode node = node(1, GOSSIP);
		FakePeer peer = pingedPeer(node);
		ProbeData data = lastPing(node, peer);
		peer.ack(node.uri(), new ProbeData(data.source(), data.target(), data.sentAt(), ProbeData.UNKNOWN,
				Map.of("x", List.of(2L), "y", List.of(2L, -5L))));
		run(1);
		assertThat(node.parts().capabilities().isSupportedBy(peer.uri(), Capability.GOSSIP)).isTrue();
	}

	@Test
	void changedAnnouncementOverridesAnEarlierAck() {
		VirtualNode node = node(1, GOSSIP);
		FakePeer peer = answeredWithoutExtensions(node);
		relay(node, capable(peer, 2));
		assertThat(node.parts().capabilities().isSupportedBy(peer.uri(), Capability.GOSSIP)).isTrue();
	}

	@Test
	void repeatedAnnouncementOverridesAnAckOnlyIfItHasABootId() {
		VirtualNode node = node(1, GOSSIP);
		FakePeer peer = pingedPeer(node);
		relay(node, capable(peer, 2));
		peer.ack(node.uri(), lastPing(node, peer));
		run(1);
		relay(node, capable(peer, 3));
		assertThat(node.parts().capabilities().isSupportedBy(peer.uri(), Capability.GOSSIP)).isFalse();
		relay(node, identified(peer, 4));
		assertThat(node.parts().capabilities().isSupportedBy(peer.uri(), Capability.GOSSIP)).isTrue();
	}

	@Test
	void anAnnouncementCountsAfterATarantoolNodeRelayedTheIncarnationWithoutIt() {
		VirtualNode node = node(1, GOSSIP);
		FakePeer peer = answeredWithoutExtensions(node);
		relay(node, peer.rumor(MemberStatus.ALIVE, 2));
		relay(node, identified(peer, 2));
		assertThat(node.parts().capabilities().isSupportedBy(peer.uri(), Capability.GOSSIP)).isTrue();
	}

	@Test
	void twoNodesUseOnlyTheCapabilitiesThatBothHave() {
		VirtualNode one = node(1, GOSSIP, NEGATIVE_ACKS);
		VirtualNode other = node(2, GOSSIP, VIEW_DIGEST);
		one.protocol().addMember(other.uri());
		run(3000);
		assertThat(one.parts().capabilities().isSupportedBy(other.uri(), Capability.GOSSIP)).isTrue();
		assertThat(one.parts().capabilities().isSupportedBy(other.uri(), Capability.NEGATIVE_ACKS)).isFalse();
		assertThat(other.parts().capabilities().isSupportedBy(one.uri(), Capability.GOSSIP)).isTrue();
		assertThat(other.parts().capabilities().isSupportedBy(one.uri(), Capability.VIEW_DIGEST)).isFalse();
	}

	@Test
	void disablingExtensionsRestoresTarantoolMessages() {
		VirtualNode one = node(1, GOSSIP);
		VirtualNode other = node(2, GOSSIP);
		one.protocol().addMember(other.uri());
		run(3000);
		other.protocol().setOptions(MembershipOptions.REFERENCE);
		FakePeer peer = pingedPeer(other);
		Message.Ping ping = peer.last(Message.Ping.class);
		assertThat(ping.data().extra()).isEmpty();
		assertThat(ping.rumors()).hasSizeGreaterThan(1)
			.allMatch((event) -> event.hasExtensionFields(RumorExtensionFields.NONE));
		run(5000);
		assertThat(one.parts().capabilities().isSupportedBy(other.uri(), Capability.GOSSIP)).isFalse();
	}

	@Test
	void enablingAnExtensionIsAnnouncedToOtherMembers() {
		VirtualNode one = node(1, GOSSIP);
		VirtualNode other = node(2);
		one.protocol().addMember(other.uri());
		run(3000);
		assertThat(one.parts().capabilities().isSupportedBy(other.uri(), Capability.GOSSIP)).isFalse();
		other.protocol().setOptions(options(Set.of(GOSSIP)));
		run(3000);
		assertThat(one.parts().capabilities().isSupportedBy(other.uri(), Capability.GOSSIP)).isTrue();
	}

	private VirtualNode node(int number, MembershipExtension... extensions) {
		Set<MembershipExtension> set = EnumSet.noneOf(MembershipExtension.class);
		set.addAll(List.of(extensions));
		return this.cluster.node(number, options(set)).begin();
	}

	private static MembershipOptions options(Collection<MembershipExtension> extensions) {
		return MembershipOptions.REFERENCE.toBuilder().extensions(extensions).build();
	}

	/** Returns a peer that the node has pinged. */
	private FakePeer pingedPeer(VirtualNode node) {
		FakePeer peer = this.cluster.peer(9);
		peer.gossip(node.uri(), peer.alive(1));
		run(1);
		node.protocol().contact(peer.uri());
		run(1);
		return peer;
	}

	private FakePeer answeredWithoutExtensions(VirtualNode node) {
		FakePeer peer = pingedPeer(node);
		peer.ack(node.uri(), lastPing(node, peer));
		run(1);
		assertThat(node.parts().table().capabilities(peer.uri())).isZero();
		return peer;
	}

	private void relay(VirtualNode to, Rumor rumor) {
		this.cluster.peer(3).gossip(to.uri(), rumor);
		run(1);
	}

	private static Rumor identified(FakePeer peer, long incarnation) {
		return capable(peer, incarnation).with(RumorExtensionFields.ofSelf(Capability.GOSSIP.bit(), 7));
	}

	private ProbeData lastPing(VirtualNode node, FakePeer peer) {
		node.protocol().contact(peer.uri());
		run(1);
		return peer.last(Message.Ping.class).data();
	}

	private static Message ping(FakePeer from, VirtualNode to, Map<?, ?> extra) {
		return new Message.Ping(from.uri(), from.data(from.uri(), to.uri(), extra), List.of());
	}

	private static Rumor capable(FakePeer peer, long incarnation) {
		return new Rumor(peer.uri(), MemberStatus.ALIVE, incarnation, null, 0,
				RumorExtensionFields.ofSelf(Capability.GOSSIP.bit(), RumorExtensionFields.UNKNOWN));
	}

	private static Rumor aboutSender(Message message) {
		return message.rumors()
			.stream()
			.filter((event) -> event.uri().equals(message.sender()))
			.findFirst()
			.orElseThrow();
	}

	private static CapabilityAnnouncement introduction(ProbeData data, String key) {
		return key.equals(ProbeData.SOURCE_ANNOUNCEMENT) ? CapabilityAnnouncement.ofSource(data)
				: CapabilityAnnouncement.ofTarget(data);
	}

	private void run(int millis) {
		this.cluster.advance(Duration.ofMillis(millis));
	}

}
