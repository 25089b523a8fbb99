package io.membership.exclusive.simulation.check;

import io.membership.exclusive.simulation.scenario.Names;

/**
 * What the checks test, in the words of the manual or the Javadoc. {@code PromiseTests}
 * fails if those words are no longer there.
 */
public enum Promise {

	FORMER_HOLDER_CANNOT_COMMIT(Source.GUARANTEES,
			"A former lock holder cannot commit once another has acquired the lock."),

	RUN_IS_REPORTED(Source.GUARANTEES, "A run completes, is repeated, or is reported as failed or interrupted."),

	HANGING_RUN_IS_REPORTED(Source.GUARANTEES, "A hanging run is reported as overdue"),

	OUTAGE_SPARES_HEALTHY_HOLDER(Source.GUARANTEES,
			"A database outage does not let another instance start a run while a healthy holder's run is in progress."),

	COMMITTED_RUN_IS_NOT_REPEATED(Source.GUARANTEES, "A run that has committed is not repeated."),

	JOB_KEEPS_ITS_RUNS(Source.GUARANTEES,
			"A job keeps its run history, which decides when it is due, when its method or schedule changes."),

	LATEST_TIME_IS_CAUGHT_UP(Source.JOBS, "The latest time is caught up."),

	MISSED_TIMES_ARE_COUNTED(Source.REFERENCE, "the next run counts it in `missedTriggers`"),

	ONE_INSTANCE_AT_A_TIME(Source.JOBS, "`@Exclusive` runs it on one instance at a time"),

	TOKEN_GROWS(Source.JOBS, "Each acquisition increases the lock's *fencing token*"),

	RENEWING_INSTANCE_KEEPS_ITS_LEASE(Source.JOBS, "An instance that renews in time never loses its lease"),

	TABLE_OF_FAILURES(Source.JOBS, "What happens to a run in each failure"),

	ABANDONED_RUN_IS_LOGGED(Source.JOBS, "An interrupted run that is not repeated causes a warning"),

	COMPLETED_RUNS_ARE_NOT_LOGGED(Source.JOBS,
			"Interrupted runs, missed trigger times and overdue jobs are logged, unlike completed runs."),

	CRON_RUNS_ONCE(Source.JOBS, "runs once for each trigger time."),

	INTERVAL_COUNTS_FROM_LAST_RUN(Source.JOBS, "count from the last recorded run on any instance"),

	INVALID_LEASE_STOPS_THE_JOB(Source.JOBS,
			"The method returns `false` when the lease is lost, or when a shutdown begins"),

	TIME_LIMIT(Source.JOBS, "the run can no longer commit, and the lock is free for the next trigger"),

	HOLDER_KEEPS_THE_LOCK(Source.JOBS, "By default, the holder keeps the lock between runs"),

	CALL_RUNS_UNLESS_BUSY(Source.JOBS,
			"A call then runs on the instance that makes it, and is skipped only if a run is in progress"),

	TAKEOVER_TIMES(Source.REFERENCE, "Job takeover times"),

	TIME_TO_RECONNECT(Source.REFERENCE, "After a database outage, the holder has"),

	LOST_COMMITS_ARE_DETECTED(Source.REFERENCE, "An instance warns about a loss"),

	LOCK_IS_HELD_ONLY_DURING_A_RUN(Source.ANNOTATION, "the lock is held only while the method runs"),

	NO_LATE_RUN(Source.ANNOTATION, "a missed cron time is not run late, and no run is repeated"),

	REQUEST_STARTS_ONE_RUN(Source.API, "Requests that arrive before that start result in one run"),

	/** The simulator has met a statement, an exception or a loop that it cannot judge. */
	SIMULATION_ENDS(Source.SIMULATOR, "A simulation also fails");

	private final Source source;

	private final String words;

	Promise(Source source, String words) {
		this.source = source;
		this.words = words;
	}

	/** Returns the path of the file with the promise, from the project's root. */
	String file() {
		return this.source.file;
	}

	String words() {
		return this.words;
	}

	public String describe() {
		return Names.of(this) + ", \"" + this.words + "\" in " + file().replaceFirst(".*/java/.*/", "");
	}

	private enum Source {

		GUARANTEES("docs/guarantees.md"), JOBS("docs/exclusive.md"), REFERENCE("docs/reference/jobs.md"),
		SIMULATOR("docs/maintainers/job-simulator.md"),
		ANNOTATION(
				"membership-spring-boot-autoconfigure/src/main/java/io/membership/spring/boot/exclusive/Exclusive.java"),
		API("membership-spring-boot-autoconfigure/src/main/java/io/membership/spring/boot/exclusive/ExclusiveWork.java");

		private final String file;

		Source(String file) {
			this.file = file;
		}

	}

}
