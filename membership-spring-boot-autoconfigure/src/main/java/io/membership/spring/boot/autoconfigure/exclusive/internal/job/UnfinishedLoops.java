package io.membership.spring.boot.autoconfigure.exclusive.internal.job;

import java.util.Set;
import java.util.stream.Collectors;

import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.JobDefinition;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunRecord;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.SessionEndReason;

/**
 * The scheduled callers that had not returned when their sessions were ended. Between two
 * calls of a loop, no run is unfinished, so the run history cannot show a crash. Each
 * renewal therefore carries an entry for such a caller, which needs no further statement.
 */
record UnfinishedLoops(Set<String> entries) {

	/** Earlier releases ignore the entry, because no lock's name begins with a space. */
	private static final String PREFIX = " loop/1 ";

	/**
	 * A process that shuts down waits for its loops, but may not renew its session again
	 * before it leaves. Its entries therefore do not count.
	 */
	static UnfinishedLoops in(ExclusiveTablesSnapshot snapshot) {
		return new UnfinishedLoops(snapshot.sessions()
			.values()
			.stream()
			.filter((session) -> session.endReason() != null
					&& !SessionEndReason.LEFT.toString().equals(session.endReason()))
			.flatMap((session) -> session.profile().requestedLocks().stream())
			.filter((entry) -> entry.startsWith(PREFIX))
			.collect(Collectors.toSet()));
	}

	/** Returns the entry for a loop, which is the same for each of its runs. */
	static String entry(RunRecord run) {
		return PREFIX + JobDefinition.hash(run.job() + " " + run.epoch() + " " + run.trigger().time());
	}

	/** Whether a run has ended without an interruption, although its loop has not. */
	boolean endWith(RunRecord run) {
		return !this.entries.isEmpty() && !run.isUnfinished() && !run.isInterrupted()
				&& this.entries.contains(entry(run));
	}

}
