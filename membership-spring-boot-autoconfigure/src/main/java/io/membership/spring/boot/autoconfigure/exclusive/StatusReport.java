package io.membership.spring.boot.autoconfigure.exclusive;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

import io.membership.spring.boot.autoconfigure.exclusive.LeaseSnapshot.SessionRow;
import io.membership.spring.boot.autoconfigure.exclusive.LeaseSnapshot.WorkRow;
import io.membership.spring.boot.exclusive.JobStatus;
import io.membership.spring.boot.exclusive.WorkStatus;
import org.jspecify.annotations.Nullable;

/**
 * Builds the {@link WorkStatus} of each lock from the latest snapshot, without querying
 * the database.
 */
final class StatusReport {

	private final Session own;

	private final ClusterHints hints;

	private final LeaseElection election;

	private final LeaseSnapshot snapshot;

	private final Duration lease;

	StatusReport(Session own, ClusterHints hints, LeaseElection election, Duration lease) {
		this.own = own;
		this.hints = hints;
		this.election = election;
		this.snapshot = own.snapshot();
		this.lease = lease;
	}

	/**
	 * Describes the given locks of this process, and all locks that other processes hold.
	 */
	List<WorkStatus> of(Set<String> names, Function<String, List<JobStatus>> jobs) {
		return Stream
			.concat(names.stream(),
					this.snapshot.works().keySet().stream().filter((work) -> this.snapshot.holder(work) != null))
			.distinct()
			.sorted()
			.map((work) -> status(work, jobs.apply(work)))
			.toList();
	}

	private WorkStatus status(String work, List<JobStatus> jobs) {
		WorkRow row = this.snapshot.works().get(work);
		SessionRow holder = this.snapshot.holder(work);
		List<SessionRow> line = this.hints.line(work, this.snapshot, this.own.id());
		String next = line.stream()
			.filter((session) -> !session.equals(holder))
			.map(SessionRow::uri)
			.findFirst()
			.orElse(null);
		String waiting = waiting(work, holder, line);
		return (row == null) ? new WorkStatus(work, null, 0, null, null, next, waiting, jobs)
				: new WorkStatus(work, (holder != null) ? holder.uri() : null, row.epoch(),
						Instant.ofEpochMilli(row.since()), row.reason(), next, waiting, jobs);
	}

	private String waiting(String work, @Nullable SessionRow holder, List<SessionRow> line) {
		if (this.own.problem() != null) {
			return "unknown: this process cannot use the database";
		}
		if (holder != null && this.snapshot.age(holder) > SessionEndReason.LATE_MILLIS) {
			SessionEndReason absence = this.hints.absence(holder, this.snapshot);
			return "the holder has missed a renewal (" + absence + "), and its lease ends in "
					+ Math.max(0, (absence.timeout(this.lease) - this.snapshot.age(holder) + 999) / 1000) + " s";
		}
		if (line.stream().allMatch((session) -> session.equals(holder))) {
			return (holder != null) ? "no other instance is a candidate for the lock"
					: "no instance is a candidate for the lock";
		}
		if (holder == null) {
			return this.election.isLocked(work) ? "a former holder is paused in a commit"
					: "the next instance is about to take over";
		}
		if (line.get(0).equals(holder)) {
			return "the holder is the preferred instance";
		}
		return (line.get(0).profile().wants().contains(work) || !holder.profile().offers().contains(work))
				? "the holder will hand over the lock between runs" : "the next instance has not requested the lock";
	}

}
