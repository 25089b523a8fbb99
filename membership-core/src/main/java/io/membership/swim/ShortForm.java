package io.membership.swim;

import java.util.List;

import io.membership.DropReason;
import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.message.Rumor;

/**
 * The short form of direct probes and answers between members that both understand it.
 * The digests of the two views stand for what the full form repeats each time: who both
 * are, and what each thinks of the other. Only when views differ is that told as well.
 * <p>
 * It is never passed on, and who was replaced by a reference node does not answer it. So
 * whatever follows on silence is in the full form, of the same probe.
 */
final class ShortForm extends Part {

	private final Messenger messenger;

	private final InFlight inFlight;

	private final Reconciliation reconciliation;

	ShortForm(Context context, Messenger messenger, InFlight inFlight, Reconciliation reconciliation) {
		super(context);
		this.messenger = messenger;
		this.inFlight = inFlight;
		this.reconciliation = reconciliation;
	}

	/**
	 * Sends the first PING of a probe, in the short form if its target understands it.
	 */
	SendResult ping(Probe probe) {
		Long digest = this.abilities.digest();
		if (digest == null || !suits(probe.target())) {
			return this.messenger.ping(probe.target(), probe.data());
		}
		int sequence = this.inFlight.number(probe);
		return this.messenger.send(probe.target(),
				(events) -> new Message.ShortPing(this.table.selfUri(), sequence, digest, events),
				!this.reconciliation.isAgreed());
	}

	/** Returns the PING of a probe without any rumors. */
	Message shortest(Probe probe) {
		Long digest = this.abilities.digest();
		return (digest != null && suits(probe.target()))
				? new Message.ShortPing(this.table.selfUri(), this.inFlight.number(probe), digest, List.of())
				: new Message.Ping(this.table.selfUri(), probe.data(), List.of());
	}

	/**
	 * Whether the short form will do. Who is not alive may have come back as something
	 * else, and without a timeout there is no time for a second try.
	 */
	private boolean suits(MemberUri target) {
		Rumor known = this.table.get(target);
		return known != null && known.isAlive() && this.table.self().isAlive()
				&& this.abilities.can(target, Ability.VIEW_DIGEST) && !options().ackTimeout().isZero();
	}

	/**
	 * Sends a probe once more in the full form, if the short one was not answered.
	 * @return whether the full one is on its way
	 */
	boolean insist(Probe probe) {
		return probe.takeSecondTry() && this.messenger.ping(probe.target(), probe.data()) == SendResult.SENT;
	}

	/** Answers a probe, with what its source needs to know if the views differ. */
	void answer(Message.ShortPing ping) {
		MemberUri source = ping.sender();
		Long digest = this.abilities.digest();
		if (source == null || digest == null) {
			this.environment.observer().dropped((source == null) ? DropReason.INCOMPLETE : DropReason.UNKNOWN_TYPE);
			return;
		}
		this.reconciliation.heard(source, ping.digest());
		this.messenger.send(source, (events) -> new Message.ShortAck(this.table.selfUri(), ping.sequence(), digest,
				this.environment.nowMicros(), events), !this.reconciliation.isMine(ping.digest()));
	}

}
