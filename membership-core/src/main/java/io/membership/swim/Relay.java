package io.membership.swim;

import java.util.HashMap;
import java.util.Map;

import org.jspecify.annotations.Nullable;

import io.membership.DropReason;
import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.message.ProbeData;

/**
 * What a node does for the probes of others (SWIM §4.1): it answers those that are for
 * it, passes on what is for somebody else, and says when it hears nothing either.
 * <p>
 * The reference passes on anything from anyone to anyone, so that one forged datagram can
 * circle for ever; here it is done only for members, never for what claims to come from
 * this node itself, and for each source at a bounded rate.
 */
final class Relay extends Part {

	/** How much one source may have passed on in one protocol period. */
	private static final int LIMIT = 64;

	/** How many sources are told apart in one period. */
	private static final int SOURCES = 4096;

	private final Messenger messenger;

	private final Reconciliation reconciliation;

	private final RefusalProbe refusalProbe;

	private final NegativeAcks negativeAcks;

	private final Map<MemberUri, Integer> forwarded = new HashMap<>();

	private long windowNanos;

	/**
	 * Creates the relay of one node.
	 * @param probes the node's own
	 */
	Relay(Context context, Messenger messenger, Reconciliation reconciliation, Probes probes) {
		super(context);
		this.messenger = messenger;
		this.reconciliation = reconciliation;
		this.refusalProbe = probes.refusalProbe();
		this.negativeAcks = new NegativeAcks(context, messenger, this.refusalProbe, probes::isDoubted);
		this.windowNanos = this.environment.nanoTime();
	}

	void stop() {
		this.negativeAcks.stop();
	}

	void receive(Message.Ping ping) {
		if (ping.data().target() == null || ping.sender() == null) {
			this.environment.observer().dropped(DropReason.INCOMPLETE);
		}
		else if (this.table.isSelf(ping.data().target())) {
			answer(ping, ping.sender());
		}
		else {
			passOn(ping, ping.data().target());
		}
	}

	private void answer(Message.Ping ping, MemberUri sender) {
		Long digest = this.abilities.heardSource(ping.data());
		if (digest != null && ping.data().source() != null) {
			this.reconciliation.heard(ping.data().source(), digest);
		}
		ProbeData answer = this.abilities.answer(ping.data());
		this.messenger.ack(sender, answer);
		this.refusalProbe.answered(ping, answer);
	}

	/**
	 * The target may be the sender: that is a broadcast, and the sender learns of this
	 * node in this way.
	 */
	private void passOn(Message.Ping ping, MemberUri target) {
		if (mayPass(ping.sender(), target, target.equals(ping.sender()))
				&& this.messenger.forwardPing(target, ping.data()) != SendResult.TOO_LARGE) {
			this.negativeAcks.passedOn(ping);
		}
	}

	/** Passes an answer on to the source of its probe. */
	void passOn(Message.Ack ack, MemberUri source) {
		if (mayPass(ack.sender(), source, false)) {
			this.messenger.forwardAck(source, ack.data());
		}
		this.negativeAcks.answered(ack.data());
	}

	private boolean mayPass(@Nullable MemberUri sender, MemberUri to, boolean toStranger) {
		DropReason refusal = refusal(sender, to, toStranger);
		if (refusal != null) {
			this.environment.observer().dropped(refusal);
		}
		return refusal == null;
	}

	private @Nullable DropReason refusal(@Nullable MemberUri sender, MemberUri to, boolean toStranger) {
		if (this.table.isSelf(sender)) {
			return DropReason.LOOP;
		}
		if (sender == null || (this.table.get(to) == null && !toStranger)) {
			return DropReason.FORWARD_REFUSED;
		}
		return isWithinLimit(sender) ? null : DropReason.FORWARD_LIMITED;
	}

	private boolean isWithinLimit(MemberUri source) {
		long now = this.environment.nanoTime();
		if (now - this.windowNanos >= options().protocolPeriod().toNanos()) {
			this.windowNanos = now;
			this.forwarded.clear();
		}
		return (this.forwarded.size() < SOURCES || this.forwarded.containsKey(source))
				&& this.forwarded.merge(source, 1, Integer::sum) <= LIMIT;
	}

}
