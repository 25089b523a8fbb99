package io.membership.swim;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Message.Ability;
import io.membership.message.Rumor;
import io.membership.message.Supplement;

/**
 * Reports a member as suspect when a probe fails, and as dead when the suspicion expires
 * (SWIM §4.2).
 * <p>
 * The indirect probers show whether the target or this node is at fault (Lifeguard
 * §IV.A). If an indirect prober sends a NACK, or the target's host reports a closed port,
 * this node gossips the suspicion. If the indirect probers do not respond either, this
 * node notifies only the target. A refutation then shows that this node is losing
 * packets, which worsens its local health. Without a refutation the local health is
 * unchanged, because the unresponsive members may all have failed.
 */
final class FailureReporter {

	private final Scheduler scheduler;

	private final Supplier<MembershipOptions> options;

	private final LocalHealth health;

	private final MemberTable table;

	private final Abilities abilities;

	private final Rumors rumors;

	private final Messenger messenger;

	private final Refusals refusals;

	private final SelfProbes selfProbes;

	/** For each unresponsive member, the local health penalty to apply if it refutes. */
	private final Map<MemberUri, Integer> pendingPenalties = new HashMap<>();

	FailureReporter(Scheduler scheduler, Supplier<MembershipOptions> options, LocalHealth health, MemberTable table,
			Abilities abilities, Rumors rumors, Messenger messenger, Refusals refusals, SelfProbes selfProbes) {
		this.scheduler = scheduler;
		this.options = options;
		this.health = health;
		this.table = table;
		this.abilities = abilities;
		this.rumors = rumors;
		this.messenger = messenger;
		this.refusals = refusals;
		this.selfProbes = selfProbes;
	}

	/**
	 * Reports a failed probe once, and records the local health penalty. There is no
	 * penalty if the target sends non-decryptable packets, because these show that this
	 * node can receive.
	 */
	void blame(Probe probe) {
		MemberUri target = probe.target();
		Rumor known = this.table.get(target);
		if (known == null || probe.isOvertakenBy(known) || !probe.takeBlame()) {
			return;
		}
		long now = this.scheduler.nanoTime();
		if (!this.table.isSelf(target)
				&& !this.table.notes(target).isUnreadable(now, this.options.get().antiEntropyPeriod())) {
			this.pendingPenalties.put(target, probe.helpers().blame(now, this.options.get().ackTimeout()));
		}
		accuse(probe);
	}

	/**
	 * Applies the local health penalty for each suspect that has refuted in the meantime.
	 */
	void settleBlame() {
		if (!this.pendingPenalties.isEmpty()) {
			this.pendingPenalties.entrySet().removeIf((silent) -> settleBlame(silent.getKey(), silent.getValue()));
		}
	}

	/**
	 * Applies the penalty if the member has refuted, and returns whether its suspicion
	 * has ended.
	 */
	private boolean settleBlame(MemberUri silent, int weight) {
		if (this.table.is(silent, MemberStatus.ALIVE)) {
			this.health.change(weight);
		}
		return this.table.suspicionOf(silent) == null;
	}

	/**
	 * Reports the target of a failed probe as suspect, or as dead if its crash is proven.
	 */
	void accuse(Probe probe) {
		Rumor known = this.table.get(probe.target());
		if (known == null || known.isGone() || probe.isOvertakenBy(known) || !this.table.self().isAlive()
				|| !this.options.get().suspicionEnabled() || this.selfProbes.exempts(probe.target())) {
			return;
		}
		Helpers helpers = probe.helpers();
		int timeToLive = Dissemination.initialTimeToLive(this.table.size());
		boolean namesAccusers = this.abilities.tellAccusers();
		Supplement proof = namesAccusers ? proofOfCrash(probe) : null;
		if (proof != null) {
			this.rumors.believeIfVerified(
					new Rumor(known.uri(), MemberStatus.DEAD, known.incarnation(), null, timeToLive, proof),
					helpers.evidence());
			return;
		}
		Supplement accusation = namesAccusers ? helpers.accusation(this.table.selfUri()) : Supplement.NONE;
		boolean needsConfirmation = this.abilities.has(Ability.NEGATIVE_ACKS)
				&& this.options.get().indirectProbes() > 0;
		Rumor rumor = new Rumor(known.uri(), MemberStatus.SUSPECT, known.incarnation(), null, 0, accusation);
		if (!needsConfirmation || helpers.isConfirmed()) {
			this.rumors.spread(rumor.withTimeToLive(timeToLive), helpers.evidence());
		}
		else if (this.table.adopt(rumor, helpers.evidence())) {
			this.messenger.ping(known.uri(), probe.data());
		}
	}

	boolean isCrashProven(Probe probe) {
		return proofOfCrash(probe) != null;
	}

	/**
	 * Returns the witnesses of a crash, or {@code null} if no crash is proven. A crash is
	 * proven if the lifeline (idle TCP connection) to the target broke and the target's
	 * port is closed. The suspicion phase is then skipped.
	 */
	private @Nullable Supplement proofOfCrash(Probe probe) {
		return (probe.reason() == Probe.Reason.LINE && this.refusals.mayShortenSuspicion(probe.target()))
				? probe.helpers().proofOfCrash(this.table.selfUri(), probe.target(), this.table.witnesses()) : null;
	}

	void declareDead(MemberUri suspect) {
		Rumor known = this.table.get(suspect);
		if (known != null) {
			this.rumors.start(suspect, MemberStatus.DEAD, known.incarnation(), null,
					Evidence.own(Cause.SUSPICION_TIMED_OUT));
		}
	}

}
