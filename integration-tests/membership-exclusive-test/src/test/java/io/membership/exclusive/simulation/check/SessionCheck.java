package io.membership.exclusive.simulation.check;

import java.util.List;

import io.membership.exclusive.simulation.journal.Incident;
import io.membership.exclusive.simulation.journal.Instance;
import io.membership.exclusive.simulation.journal.Journal;
import io.membership.exclusive.simulation.journal.Journal.Renewal;
import io.membership.exclusive.simulation.journal.Run;
import io.membership.exclusive.simulation.journal.Session;
import io.membership.exclusive.simulation.scenario.FaultKind;

/** Checks that one instance ends the lease of another only for a cause, and not early. */
record SessionCheck(Journal journal, Verdict verdict) {

	/** The takeover time for a killed holder. */
	static final long KILLED_MILLIS = 1250;

	/** The takeover time for a holder that has left, restarted or lost the database. */
	static final long GONE_MILLIS = 2500;

	/** The part of an outage that counts toward a lease. */
	private static final long COUNTED_MILLIS = 1000;

	void verify() {
		for (Session session : this.journal.sessions) {
			Session.End end = session.end;
			if (end != null && end.by() != session.owner && !this.journal.mayHaveLostCommits(end.time(), end.time())) {
				verifyReason(session, end);
				if (!this.journal.incidents.any(0, end.time(), FaultKind.DATABASE_CLOCK)) {
					verifyAge(session, end);
				}
			}
		}
	}

	private void verifyReason(Session session, Session.End end) {
		Instance owner = session.owner;
		long renewedAt = this.journal.lastRenewal(owner, end.time());
		boolean hasEnded = owner.endedAt <= end.time();
		boolean isTrue = switch (end.reason()) {
			case "refused", "restarted" -> hasEnded;
			case "left" -> owner.stoppingAt <= end.time();
			case "disconnected" -> true;
			default -> hasEnded || this.journal.incidents.any(renewedAt - Journal.LEASE_MILLIS, end.time(),
					(incident) -> isHarderOn(owner, incident));
		};
		this.verdict.require(Promise.RENEWING_INSTANCE_KEEPS_ITS_LEASE, isTrue, "No fault explains", session);
		if (end.reason().equals("disconnected") && !hasEnded) {
			for (Run run : this.journal.runs) {
				this.verdict.require(Promise.OUTAGE_SPARES_HEALTHY_HOLDER,
						run.instance != owner || run.begin > renewedAt || run.until() < end.time()
								|| run.hasExpiredAt(end.time()) || end.age() >= Journal.LEASE_MILLIS,
						"The lease was cut short during", run + ":", session);
			}
		}
	}

	/**
	 * Returns whether a fault may keep one instance from renewing, but not the others.
	 */
	private static boolean isHarderOn(Instance owner, Incident incident) {
		return switch (incident.kind) {
			case PAUSE, RESET, BLACK_HOLE, BROKEN_CONNECTION -> incident.victim != null && incident.affects(owner.node);
			case SLOW, SLOW_WRITES -> incident.affects(owner.node) && (incident.victim != null || incident.size > 2000);
			case LOST_ANSWERS, EMPTY_POOL, DATABASE_CLOCK -> incident.affects(owner.node);
			default -> false;
		};
	}

	private void verifyAge(Session session, Session.End end) {
		long timeout = switch (end.reason()) {
			case "refused" -> KILLED_MILLIS;
			case "left", "restarted", "disconnected" -> GONE_MILLIS;
			default -> Journal.LEASE_MILLIS;
		};
		this.verdict.require(Promise.RENEWING_INSTANCE_KEEPS_ITS_LEASE, end.age() >= timeout, "A takeover after",
				timeout, "ms came early:", session);
		if (end.reason().equals("silent")) {
			long counted = end.age() - uncountedMillis(end.by(), end.time() - end.age(), end.time());
			this.verdict.require(Promise.TIME_TO_RECONNECT, counted >= timeout - 100, "Only", counted,
					"ms lay outside the outages of the instance that has ended", session);
		}
	}

	/** Returns how much of a period the observer has spent without its connection. */
	private long uncountedMillis(Instance observer, long from, long until) {
		long uncounted = 0;
		long previous = observer.startedAt;
		boolean hasFailed = false;
		List<Renewal> renewals = this.journal.renewalsOf(observer).filter((each) -> each.time() <= until).toList();
		for (Renewal renewal : renewals) {
			if (renewal.isStored()) {
				// The instance counts from the answer, or from that of the following read
				long known = previous + delayAt(observer, previous, FaultKind.SLOW, FaultKind.SLOW_WRITES) / 2
						+ delayAt(observer, previous, FaultKind.SLOW);
				if (hasFailed && renewal.time() - known > GONE_MILLIS + 100) {
					uncounted += Math.max(0, renewal.time() - Math.max(from, known + COUNTED_MILLIS));
				}
				previous = renewal.time();
			}
			hasFailed = !renewal.isStored();
		}
		return uncounted;
	}

	private long delayAt(Instance instance, long time, FaultKind... kinds) {
		return this.journal.incidents.size(instance.node, time, kinds);
	}

}
