package io.membership.swim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.message.Rumor;
import io.membership.message.Supplement;

/**
 * What a node makes of a probe that failed. The target may be gone, or this node may hear
 * badly, and helpers tell which (Lifeguard §IV.A): if one of them hears nothing either,
 * or the target's host refused, all others hear of the suspicion. If the helpers are
 * silent themselves, only the target does. Should it live, it refutes, and this node
 * knows that its own ears are bad and gives everybody more time. If nobody refutes, they
 * are all gone, and there was no reason for this node to be slow.
 */
final class Accusations extends Part {

	private final Rumors rumors;

	private final Messenger messenger;

	/** How much it says against this node if one of those who were silent lives. */
	private final Map<MemberUri, Integer> blame = new HashMap<>();

	Accusations(Context context, Rumors rumors, Messenger messenger) {
		super(context);
		this.rumors = rumors;
		this.messenger = messenger;
	}

	/** Doubts the target of a probe, and maybe itself. */
	void blame(Probe probe) {
		Rumor known = this.table.get(probe.target());
		if (known == null || isOvertaken(probe, known) || !probe.takeBlame()) {
			return;
		}
		if (!this.table.isSelf(probe.target()) && !speaksUnderAnotherKey(probe.target())) {
			this.blame.put(probe.target(), probe.helpers().blame(this.environment.nanoTime(), options().ackTimeout()));
		}
		accuse(probe);
	}

	/** Takes in who of those who were silent has refuted that meanwhile. */
	void learnFromErrors() {
		Iterator<Map.Entry<MemberUri, Integer>> silent = this.blame.entrySet().iterator();
		while (silent.hasNext()) {
			Map.Entry<MemberUri, Integer> one = silent.next();
			Rumor known = this.table.get(one.getKey());
			if (known != null && known.isAlive()) {
				this.health.worse(one.getValue());
			}
			if (known == null || known.status() != MemberStatus.SUSPECT) {
				silent.remove();
			}
		}
	}

	/** Who is heard but not understood shows that this node is not deaf. */
	private boolean speaksUnderAnotherKey(MemberUri target) {
		return this.table.notes(target).isUnreadable(this.environment.nanoTime(), options().antiEntropyPeriod());
	}

	/** Who is suspected already is accused by one more. */
	void accuse(Probe probe) {
		Rumor known = this.table.get(probe.target());
		if (known == null || known.status().compareTo(MemberStatus.DEAD) >= 0 || isOvertaken(probe, known)
				|| !this.table.self().isAlive() || !options().suspicionEnabled()) {
			return;
		}
		if (probe.isHopeless()) {
			this.rumors.declareDead(known, accusation(probe), probe.evidence());
		}
		else if (!canBeConfirmed() || probe.helpers().isConfirmed()) {
			this.rumors.accuse(known, accusation(probe), probe.evidence());
		}
		else if (this.rumors.doubt(known, accusation(probe), probe.evidence())) {
			this.messenger.ping(known.uri(), probe.data());
		}
	}

	private boolean isOvertaken(Probe probe, Rumor known) {
		return !this.table.isReference() && probe.isOvertakenBy(known);
	}

	/** Whether this node asks others what they hear, and understands what they say. */
	private boolean canBeConfirmed() {
		return this.abilities.has(Ability.NEGATIVE_ACKS) && options().indirectProbes() > 0;
	}

	/** A helper that hears nothing accuses the target, too. */
	private Supplement accusation(Probe probe) {
		if (!this.abilities.tellAccusers() || this.table.isSelf(probe.target())) {
			return Supplement.NONE;
		}
		List<MemberUri> accusers = new ArrayList<>(probe.helpers().hearingNothing());
		accusers.add(0, this.table.selfUri());
		return Supplement.ofAccusers(List.copyOf(accusers), probe.helpers().refused());
	}

}
