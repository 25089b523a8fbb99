package io.membership.swim.gossip;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Rumor;
import io.membership.swim.state.LocalHealth;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.Scheduler;
import io.membership.swim.state.Suspicion;

/**
 * Verifies reported deaths without indirect probers while many members are failing at
 * once, and the local health of this node shows an overload.
 * <p>
 * A full probe of a failed member costs the cluster about a dozen packets, and every
 * survivor verifies every death. Full probes would therefore sustain the overload. This
 * class uses the suspicion mechanism instead, which takes a few seconds longer but needs
 * at most two pings:
 * <ul>
 * <li>For a suspect, the report counts as a confirmation. The suspicion gets its minimum
 * timeout, and ends with the usual final ping.</li>
 * <li>An alive member is pinged. If it does not answer, this node starts such a
 * suspicion, but does not gossip it.</li>
 * </ul>
 * The member is thus suspect for at least the suspect timeout, in which it can refute.
 */
public final class MassFailureVerifier {

	/** The number of suspects and unverified reports that is not yet a mass failure. */
	private static final int MAX_ORDINARY_FAILURES = 16;

	private final Scheduler scheduler;

	private final Supplier<MembershipOptions> options;

	private final LocalHealth health;

	private final MemberTable table;

	private final RefutationMonitor refutations;

	private final DeathVerifier.VerificationPinger pinger;

	/** The alive members that are being pinged, with the reported incarnation. */
	private final Map<MemberUri, Long> awaitingPing = new HashMap<>(0);

	/**
	 * The time until which this class stays in use. It is one suspect timeout, times the
	 * local health multiplier, after the failures were last numerous, so that the last
	 * few reports do not cause full probes on every survivor.
	 */
	private long activeUntilNanos;

	public MassFailureVerifier(Scheduler scheduler, Supplier<MembershipOptions> options, LocalHealth health,
			MemberTable table, RefutationMonitor refutations, DeathVerifier.VerificationPinger pinger) {
		this.scheduler = scheduler;
		this.options = options;
		this.health = health;
		this.table = table;
		this.refutations = refutations;
		this.pinger = pinger;
		this.activeUntilNanos = scheduler.nanoTime();
	}

	/**
	 * Takes over a report if many members are failing during an overload.
	 * @param otherReports the number of reports that await a full probe
	 * @return {@code false} if the report needs a full probe
	 */
	boolean tryVerify(Rumor report, int otherReports) {
		if (!isMassFailure(otherReports) || !isDirectPingSufficient(report)) {
			return false;
		}
		Suspicion suspicion = this.table.suspicionOf(report.uri());
		if (suspicion != null) {
			suspicion.onDeathReported();
		}
		else if (this.awaitingPing.put(report.uri(), report.incarnation()) == null) {
			this.pinger.finalPing(report, false);
		}
		return true;
	}

	/**
	 * Returns whether a report can be verified without indirect probers. It cannot in
	 * these cases:
	 * <ul>
	 * <li>Many members are refuting their reported failures.</li>
	 * <li>This node reaches the member only indirectly.</li>
	 * <li>The member is not on the allow list, so a suspicion would remove it at
	 * once.</li>
	 * <li>The member is suspect, but has refuted that suspicion with the reported
	 * incarnation.</li>
	 * </ul>
	 */
	private boolean isDirectPingSufficient(Rumor report) {
		MemberUri member = report.uri();
		Rumor known = Objects.requireNonNull(this.table.get(member));
		return report.status() == MemberStatus.DEAD && !this.refutations.areSuspicionsOutdated()
				&& this.table.flags(member).via() == null && this.table.isAllowed(member)
				&& (known.isAlive() || known.incarnation() == report.incarnation());
	}

	private boolean isMassFailure(int otherReports) {
		long now = this.scheduler.nanoTime();
		int failures = this.table.suspectCount() + this.awaitingPing.size() + otherReports;
		if (failures > MAX_ORDINARY_FAILURES && this.health.multiplier() > 1) {
			this.activeUntilNanos = now + this.health.scale(this.options.get().suspectTimeout()).toNanos();
		}
		return now - this.activeUntilNanos < 0;
	}

	void onAck(MemberUri member) {
		this.awaitingPing.remove(member);
	}

	void onPingUnanswered(MemberUri member) {
		Long reported = this.awaitingPing.remove(member);
		Rumor known = this.table.get(member);
		if (reported == null || known == null || known.incarnation() > reported
				|| this.refutations.areSuspicionsOutdated()) {
			return;
		}
		if (known.isAlive()) {
			// The rumor names no suspecting member, because one lost ping must not count
			// as a failed probe
			this.table.apply(new Rumor(member, MemberStatus.SUSPECT, known.incarnation(), null, 0),
					Evidence.ofProbe(Cause.PROBE_FAILED, 0, 0, 0));
		}
		Suspicion suspicion = this.table.suspicionOf(member);
		if (suspicion != null) {
			suspicion.onDeathReported();
		}
	}

	void stop() {
		this.awaitingPing.clear();
	}

}
