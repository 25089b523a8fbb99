package io.membership.swim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.packet.CapabilityAnnouncement;
import io.membership.packet.Message;
import io.membership.packet.ProbeData;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import io.membership.wire.PacketCodec;
import io.membership.wire.PacketDecodeResult;
import io.membership.wire.encryption.PacketCipher;

/**
 * A scripted endpoint in a {@link VirtualSwimCluster}. It records the messages that it
 * receives and sends only what the test specifies.
 */
public final class FakePeer implements VirtualSwimCluster.Endpoint {

	private final VirtualSwimCluster cluster;

	private final MemberUri uri;

	private final PacketCodec codec = new PacketCodec(PacketCipher.none());

	private final List<Message> received = new ArrayList<>();

	private final List<Integer> sizes = new ArrayList<>();

	private boolean answering;

	private boolean answeringShortPings;

	private RumorExtensionFields announced = RumorExtensionFields.NONE;

	FakePeer(VirtualSwimCluster cluster, MemberUri uri) {
		this.cluster = cluster;
		this.uri = uri;
	}

	/**
	 * Makes this peer answer every PING for itself with an ACK that carries no rumors.
	 */
	public FakePeer answering() {
		this.answering = true;
		return this;
	}

	/** Makes this peer announce the given capabilities in its ACKs and ALIVE rumors. */
	public FakePeer announcing(int capabilities) {
		this.announced = RumorExtensionFields.ofSelf(capabilities, RumorExtensionFields.UNKNOWN);
		return this;
	}

	/**
	 * Records this peer on the node as a Java member with extensions, as an ACK would.
	 */
	public void introduceTo(VirtualNode node) {
		introduce(this.uri, node);
	}

	/**
	 * Records the given URI on the node as a Java member with extensions. The member
	 * needs no endpoint.
	 */
	static void introduce(MemberUri member, VirtualNode node) {
		node.parts().table().updateMeasurements(member, Message.Capability.GOSSIP.bit());
	}

	/**
	 * Makes this peer answer every short PING as if its member list were equal to the
	 * sender's list. A short PING is the compact form of a PING, which carries a hash of
	 * the sender's member list.
	 */
	FakePeer answeringShortPings() {
		this.answeringShortPings = true;
		return this;
	}

	/** Makes this peer stop answering. */
	public void stopAnswering() {
		this.answering = false;
		this.answeringShortPings = false;
	}

	@Override
	public MemberUri uri() {
		return this.uri;
	}

	@Override
	public void receive(byte[] packet, MemberUri from) {
		Message message = ((PacketDecodeResult.Success) this.codec.decode(packet, packet.length)).message();
		this.received.add(message);
		this.sizes.add(packet.length);
		if (this.answering && message instanceof Message.Ping ping && this.uri.equals(ping.data().target())) {
			ack(from, ping.data());
		}
		if (this.answeringShortPings && message instanceof Message.ShortPing ping) {
			send(from, new Message.ShortAck(this.uri, ping.sequence(), ping.digest(), this.cluster.time().micros(),
					List.of()));
		}
	}

	// Receiving

	/** Returns the messages received since the last call to {@link #clearReceived()}. */
	public List<Message> received() {
		return this.received;
	}

	/** Returns the packet sizes of the received messages, in the same order. */
	public List<Integer> sizes() {
		return this.sizes;
	}

	public <T extends Message> List<T> received(Class<T> type) {
		return this.received.stream().filter(type::isInstance).map(type::cast).toList();
	}

	public <T extends Message> T last(Class<T> type) {
		List<T> all = received(type);
		if (all.isEmpty()) {
			throw new AssertionError(this.uri + " received no " + type.getSimpleName() + " but " + this.received + " ("
					+ this.cluster + ")");
		}
		return all.get(all.size() - 1);
	}

	public void clearReceived() {
		this.received.clear();
		this.sizes.clear();
	}

	// Sending

	public void send(MemberUri to, Message message) {
		this.cluster.send(this.uri, to, this.codec.encode(message));
	}

	void send(MemberUri to, byte[] packet) {
		this.cluster.send(this.uri, to, packet);
	}

	/** Sends rumors in a LEAVE message, which requires no response. */
	public void gossip(MemberUri to, Rumor... rumors) {
		send(to, new Message.Leave(this.uri, List.of(rumors)));
	}

	/**
	 * Tells the recipient that unresponsive members are dead or have left, and waits
	 * until the recipient has applied the report. This method first sends a rumor for
	 * each member, which claims that the recipient already suspects that member. The
	 * recipient then needs only one unanswered ping to accept the report.
	 */
	public void reportDeparted(MemberUri to, Rumor... departed) {
		gossip(to,
				Stream.of(departed)
					.map((end) -> new Rumor(end.uri(), MemberStatus.SUSPECT, end.incarnation(), null, 0,
							RumorExtensionFields.ofSuspicion(List.of(to), List.of())))
					.toArray(Rumor[]::new));
		this.cluster.advance(MembershipOptions.DEFAULTS.ackTimeout());
		gossip(to, departed);
		this.cluster.advance(MembershipOptions.DEFAULTS.ackTimeout());
	}

	public void ping(MemberUri to, Rumor... rumors) {
		send(to, new Message.Ping(this.uri, ProbeData.of(this.uri, to, this.cluster.time().micros()), List.of(rumors)));
	}

	/** Sends an ACK for a probe, as a running node would. */
	public void ack(MemberUri to, ProbeData data, Rumor... rumors) {
		send(to, new Message.Ack(this.uri, withCapabilities(data.withAnsweredAt(this.cluster.time().micros())),
				List.of(rumors)));
	}

	private ProbeData withCapabilities(ProbeData ack) {
		if (this.announced.equals(RumorExtensionFields.NONE)) {
			return ack;
		}
		Map<Object, Object> extra = new HashMap<>(ack.extra());
		extra.put(ProbeData.TARGET_ANNOUNCEMENT,
				new CapabilityAnnouncement(this.announced.capabilities(), null, 0).toValue());
		return new ProbeData(ack.source(), ack.target(), ack.sentAt(), ack.answeredAt(), extra);
	}

	/** Sends a packet that cannot be decoded. */
	public void sendGarbage(MemberUri to) {
		send(to, new byte[] { (byte) 0xc1 });
	}

	public Rumor alive(long incarnation) {
		return rumor(MemberStatus.ALIVE, incarnation).with(this.announced);
	}

	/** Returns a rumor about this peer. */
	public Rumor rumor(MemberStatus status, long incarnation) {
		return new Rumor(this.uri, status, incarnation, null, 0);
	}

	public ProbeData data(MemberUri source, MemberUri target, Map<?, ?> extra) {
		return new ProbeData(source, target, this.cluster.time().micros(), ProbeData.UNKNOWN, extra);
	}

}
