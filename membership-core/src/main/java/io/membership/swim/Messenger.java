package io.membership.swim;

import java.util.List;
import java.util.Set;
import java.util.function.Function;

import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.message.Message.Ability;
import io.membership.message.ProbeData;
import io.membership.message.Rumor;
import io.membership.support.Sample;
import io.membership.swim.Dissemination.Load;
import io.membership.swim.Dissemination.Pending;

/**
 * Sends PINGs and ACKs with piggybacked rumors. As in Tarantool's {@code send_message}, a
 * packet is filled in this order:
 * <ol>
 * <li>the state of the recipient, so that the recipient can refute it;</li>
 * <li>the state of this node;</li>
 * <li>queued rumors;</li>
 * <li>the states of random members, as filler.</li>
 * </ol>
 */
final class Messenger {

	private final LocalHealth health;

	private final MemberTable table;

	private final Abilities abilities;

	private final AddressValidation addresses;

	private final Dissemination dissemination;

	Messenger(LocalHealth health, MemberTable table, Abilities abilities, AddressValidation addresses,
			Dissemination dissemination) {
		this.health = health;
		this.table = table;
		this.abilities = abilities;
		this.addresses = addresses;
		this.dissemination = dissemination;
	}

	SendResult ping(MemberUri to, ProbeData data) {
		return send(open(to, pingOf(data), true), needsFiller(to));
	}

	SendResult ack(MemberUri to, ProbeData data) {
		return send(open(to, ackOf(data), true), needsFiller(to));
	}

	SendResult forwardPing(MemberUri to, ProbeData data) {
		return send(to, pingOf(data), true);
	}

	SendResult forwardAck(MemberUri to, ProbeData data) {
		return send(to, ackOf(data), true);
	}

	/**
	 * Sends a PING to the subject of a rumor. The PING starts with that rumor, so that
	 * the subject can refute it.
	 */
	SendResult confront(Rumor word, ProbeData data) {
		Load load = this.dissemination.load(word.uri(), pingOf(data));
		load.parcel().force(this.dissemination.copyOf(word).withoutPayload());
		addMyself(load, true);
		return this.dissemination.send(load);
	}

	/**
	 * Sends a PING without queued rumors, so that their transmissions are not wasted on a
	 * member that is probably unreachable.
	 */
	void call(MemberUri to, ProbeData data) {
		this.addresses.send(to, open(to, pingOf(data), true).message());
	}

	/**
	 * Resends a PING without queued rumors, to detect a refusal (ICMP port unreachable).
	 */
	void repeatPing(MemberUri to, ProbeData data, Runnable onRefused) {
		this.addresses.probeRefusal(to, open(to, pingOf(data), true).message(), onRefused);
	}

	/** Resends an ACK without queued rumors, by the same route as a refusal probe. */
	void repeatAck(MemberUri to, ProbeData data) {
		this.addresses.probeRefusal(to, open(to, ackOf(data), true).message(), () -> {
		});
	}

	private Function<List<Rumor>, Message> pingOf(ProbeData data) {
		return (rumors) -> new Message.Ping(this.table.selfUri(), data, rumors);
	}

	private Function<List<Rumor>, Message> ackOf(ProbeData data) {
		return (rumors) -> new Message.Ack(this.table.selfUri(), data, rumors);
	}

	/**
	 * Sends a message with queued rumors and without filler.
	 * @param introduced whether to include the states of the recipient and of this node
	 * even if they have not changed
	 */
	SendResult send(MemberUri to, Function<List<Rumor>, Message> envelope, boolean introduced) {
		// In a stable cluster there is nothing to piggyback, so skip the size calculation
		boolean isBare = !introduced && this.dissemination.size() == 0 && this.table.alive() == this.table.size()
				&& !this.table.isStranger(to);
		return isBare ? this.addresses.send(to, envelope.apply(List.of()))
				: send(open(to, envelope, introduced), false);
	}

	private SendResult send(Load load, boolean filled) {
		this.dissemination.addPending(load);
		if (filled) {
			addFiller(load);
		}
		return this.dissemination.send(load);
	}

	/**
	 * Starts a packet with the states that the recipient needs to refute and to respond.
	 */
	private Load open(MemberUri to, Function<List<Rumor>, Message> envelope, boolean introduced) {
		Load load = this.dissemination.load(to, envelope);
		addOpinion(load, introduced);
		if (!this.table.isSelf(to) || load.parcel().isEmpty()) {
			addMyself(load, introduced);
		}
		return load;
	}

	/**
	 * Adds the state of the recipient. The state in the table can be newer than the
	 * queued rumor, and then takes precedence.
	 */
	private void addOpinion(Load load, boolean always) {
		Rumor known = this.table.opinionOf(load.to());
		if (known == null || !(this.health.mayTell(known) || this.table.isSelf(load.to()))) {
			return;
		}
		Pending pending = this.dissemination.about(load.to());
		boolean isTold = pending != null && !known.isNewsTo(pending.rumor()) && addOpinion(load, pending);
		if (!isTold && (always || !known.isAlive())) {
			load.parcel().force(known.withoutPayload());
		}
	}

	/**
	 * Adds a queued rumor about the recipient. The recipient knows its own payload, so
	 * the payload is included only in Tarantool mode.
	 */
	private boolean addOpinion(Load load, Pending pending) {
		boolean whole = this.table.isReference()
				&& (this.table.isSelf(load.to()) || load.parcel().hasRoomFor(pending.rumor(), this.table.self()));
		return (whole && load.force(pending, true)) || load.force(pending, false);
	}

	private void addMyself(Load load, boolean always) {
		Rumor self = this.table.self();
		Pending pending = this.dissemination.about(self.uri());
		boolean isTold = pending != null && load.force(pending, true);
		if (!isTold && (always || !self.isAlive()) && !load.parcel().force(self)) {
			load.parcel().force(self.withoutPayload());
		}
	}

	/**
	 * Returns whether to fill the packet with random members. A recipient that compares
	 * digests gets missing states by anti-entropy. A recipient with a tombstone only
	 * needs to learn that it was declared dead, and gets the rest after it rejoins.
	 */
	private boolean needsFiller(MemberUri recipient) {
		return !this.abilities.can(recipient, Ability.VIEW_DIGEST)
				&& !(this.abilities.has(Ability.VIEW_DIGEST) && this.table.gone().tombstoneOf(recipient) != null);
	}

	private void addFiller(Load load) {
		Set<MemberUri> told = load.subjects();
		Sample<Rumor> members = this.table.sample();
		int misfits = 0;
		while (members.hasNext() && misfits < this.dissemination.mostMisfits()) {
			Rumor known = members.next();
			if (!told.contains(known.uri()) && this.table.isTold(known.uri()) && this.health.mayTell(known)
					&& !load.parcel().add(this.table.toTell(known))) {
				misfits++;
			}
		}
	}

}
