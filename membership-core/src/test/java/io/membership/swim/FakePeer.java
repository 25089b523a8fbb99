package io.membership.swim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Introduction;
import io.membership.message.Message;
import io.membership.message.ProbeData;
import io.membership.message.Rumor;
import io.membership.message.Supplement;
import io.membership.wire.DatagramCodec;
import io.membership.wire.Decoded;
import io.membership.wire.Sealing;

/**
 * A scripted endpoint in a {@link VirtualMesh}. It records the messages that it receives
 * and sends only what the test specifies.
 */
final class FakePeer implements VirtualMesh.Endpoint {

	private final VirtualMesh mesh;

	private final MemberUri uri;

	private final DatagramCodec codec = new DatagramCodec(Sealing.none());

	private final List<Message> received = new ArrayList<>();

	private final List<Integer> sizes = new ArrayList<>();

	private boolean answering;

	private boolean answeringShortly;

	private Supplement announced = Supplement.NONE;

	FakePeer(VirtualMesh mesh, MemberUri uri) {
		this.mesh = mesh;
		this.uri = uri;
	}

	/**
	 * Makes this peer answer every PING for itself with an ACK that carries no rumors.
	 */
	FakePeer answering() {
		this.answering = true;
		return this;
	}

	/** Makes this peer announce the given capabilities in its ACKs and ALIVE rumors. */
	FakePeer announcing(int abilities) {
		this.announced = Supplement.ofSelf(abilities, Supplement.UNKNOWN);
		return this;
	}

	/**
	 * Records this peer on the node as a Java member with extensions, as an ACK would.
	 */
	void introduceTo(VirtualNode node) {
		introduce(this.uri, node);
	}

	/**
	 * Records the given URI on the node as a Java member with extensions. The member
	 * needs no endpoint.
	 */
	static void introduce(MemberUri member, VirtualNode node) {
		node.parts().table().learn(member, Message.Ability.GOSSIP.bit());
	}

	/** Makes this peer answer every short PING with a matching digest. */
	FakePeer answeringShortly() {
		this.answeringShortly = true;
		return this;
	}

	/** Makes this peer stop answering. */
	void silent() {
		this.answering = false;
		this.answeringShortly = false;
	}

	@Override
	public MemberUri uri() {
		return this.uri;
	}

	@Override
	public void receive(byte[] datagram, MemberUri from) {
		Message message = ((Decoded.Understood) this.codec.decode(datagram, datagram.length)).message();
		this.received.add(message);
		this.sizes.add(datagram.length);
		if (this.answering && message instanceof Message.Ping ping && this.uri.equals(ping.data().target())) {
			ack(from, ping.data());
		}
		if (this.answeringShortly && message instanceof Message.ShortPing ping) {
			send(from, new Message.ShortAck(this.uri, ping.sequence(), ping.digest(), this.mesh.time().micros(),
					List.of()));
		}
	}

	// Receiving

	/** Returns the messages received since the last call to {@link #forget()}. */
	List<Message> received() {
		return this.received;
	}

	/** Returns the packet sizes of the received messages, in the same order. */
	List<Integer> sizes() {
		return this.sizes;
	}

	<T extends Message> List<T> received(Class<T> type) {
		return this.received.stream().filter(type::isInstance).map(type::cast).toList();
	}

	<T extends Message> T last(Class<T> type) {
		List<T> all = received(type);
		if (all.isEmpty()) {
			throw new AssertionError(this.uri + " received no " + type.getSimpleName() + " but " + this.received + " ("
					+ this.mesh + ")");
		}
		return all.get(all.size() - 1);
	}

	void forget() {
		this.received.clear();
		this.sizes.clear();
	}

	// Sending

	void send(MemberUri to, Message message) {
		this.mesh.send(this.uri, to, this.codec.encode(message));
	}

	void send(MemberUri to, byte[] datagram) {
		this.mesh.send(this.uri, to, datagram);
	}

	/** Sends rumors in a LEAVE message, which requires no response. */
	void tell(MemberUri to, Rumor... rumors) {
		send(to, new Message.Leave(this.uri, List.of(rumors)));
	}

	/**
	 * Reports unresponsive members as departed, and waits until the recipient has applied
	 * the report. Each member is first reported as suspected by the recipient, so that a
	 * final ping is enough to verify the report.
	 */
	void tellOfLoss(MemberUri to, Rumor... gone) {
		tell(to, Stream.of(gone)
			.map((end) -> new Rumor(end.uri(), MemberStatus.SUSPECT, end.incarnation(), null, 0,
					Supplement.ofAccusers(List.of(to), List.of())))
			.toArray(Rumor[]::new));
		this.mesh.advance(MembershipOptions.DEFAULTS.ackTimeout());
		tell(to, gone);
		this.mesh.advance(MembershipOptions.DEFAULTS.ackTimeout());
	}

	void ping(MemberUri to, Rumor... rumors) {
		send(to, new Message.Ping(this.uri, ProbeData.of(this.uri, to, this.mesh.time().micros()), List.of(rumors)));
	}

	/** Sends an ACK for a probe, as a running node would. */
	void ack(MemberUri to, ProbeData data, Rumor... rumors) {
		send(to, new Message.Ack(this.uri, introduced(data.answered(this.mesh.time().micros())), List.of(rumors)));
	}

	private ProbeData introduced(ProbeData ack) {
		if (this.announced.equals(Supplement.NONE)) {
			return ack;
		}
		Map<Object, Object> extra = new HashMap<>(ack.extra());
		extra.put(ProbeData.TARGET_INTRODUCTION, new Introduction(this.announced.abilities(), null, 0).toValue());
		return new ProbeData(ack.source(), ack.target(), ack.sentAt(), ack.answeredAt(), extra);
	}

	/** Sends a packet that cannot be decoded. */
	void sendGarbage(MemberUri to) {
		send(to, new byte[] { (byte) 0xc1 });
	}

	Rumor alive(long incarnation) {
		return rumor(MemberStatus.ALIVE, incarnation).with(this.announced);
	}

	/** Returns a rumor about this peer. */
	Rumor rumor(MemberStatus status, long incarnation) {
		return new Rumor(this.uri, status, incarnation, null, 0);
	}

	ProbeData data(MemberUri source, MemberUri target, Map<?, ?> extra) {
		return new ProbeData(source, target, this.mesh.time().micros(), ProbeData.UNKNOWN, extra);
	}

}
