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
 * Sends probes and their answers, each a {@link Parcel} of rumors: first what this node
 * thinks of the recipient, so that it can refute; then this node itself; then what is
 * pending; then any other members (reference: {@code send_message}).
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

	/** Sends a PING that begins with what somebody says of the recipient. */
	SendResult confront(Rumor word, ProbeData data) {
		Load load = this.dissemination.load(word.uri(), pingOf(data));
		load.parcel().force(this.dissemination.copyOf(word).withoutPayload());
		addMyself(load, true);
		return this.dissemination.send(load);
	}

	/** Sends a PING that spends no news on somebody who may well be out of reach. */
	void call(MemberUri to, ProbeData data) {
		this.addresses.send(to, open(to, pingOf(data), true).message());
	}

	/** Sends such a PING to find out whether it is refused. */
	void repeatPing(MemberUri to, ProbeData data, Runnable onRefused) {
		this.addresses.probeRefusal(to, open(to, pingOf(data), true).message(), onRefused);
	}

	/** Sends an ACK once more, in the same way. */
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
	 * Sends any message with the pending rumors.
	 * @param introduced whether the recipient shall hear of itself and of this node, even
	 * if there is nothing new
	 */
	SendResult send(MemberUri to, Function<List<Rumor>, Message> envelope, boolean introduced) {
		// A mesh at rest has nothing to pack, and so nothing to measure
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

	/** Begins with what the recipient needs to refute and to answer. */
	private Load open(MemberUri to, Function<List<Rumor>, Message> envelope, boolean introduced) {
		Load load = this.dissemination.load(to, envelope);
		addOpinion(load, introduced);
		if (!this.table.isSelf(to) || load.parcel().isEmpty()) {
			addMyself(load, introduced);
		}
		return load;
	}

	/** What this node keeps to itself may be newer than what it passes on. */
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

	/** The recipient knows its own payload; only the reference tells it all the same. */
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
	 * Who can compare views learns what it does not know when they differ. Who is greeted
	 * only because it is gone learns that, and all else when it is back.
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
