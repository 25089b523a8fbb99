package io.membership.spring.boot.autoconfigure.exclusive;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * Decides which calls of one job run, and for which trigger. A call only offers a thread:
 * it first repeats an interrupted run, then serves its own trigger time, then a missed
 * one, and then an operator's request. Thread-safe.
 */
final class Job {

	private final JobDefinition definition;

	private final DatabaseClock clock;

	private RetryPolicy policy;

	private JobHistory history;

	private boolean isRecorded;

	/** The lease for which the history is complete. */
	private @Nullable HeldLease lease;

	/** The trigger time of the latest call by the scheduler that was skipped. */
	private long skipped;

	/** By the schedule's clock, or 0 if the time before the start is not caught up. */
	private long schedulerStart;

	private boolean hasStarted;

	private boolean hasCalled;

	/** Whether the latest run was a call by this instance's scheduler. */
	private boolean isInStep;

	/** Whether the last catch-up returned without calling the job. */
	private boolean isDeclined;

	private @Nullable Object invocation;

	/** The latest run of that invocation. */
	private @Nullable RunRecord invocationRun;

	Job(JobDefinition definition, RetryPolicy policy, DatabaseClock clock) {
		this.definition = definition;
		this.policy = policy;
		this.clock = clock;
		this.history = new JobHistory(clock.millis(), 0, 0, null);
	}

	JobDefinition definition() {
		return this.definition;
	}

	synchronized JobHistory history() {
		return this.history;
	}

	/** Without a run history, only cron methods have a schedule across instances. */
	synchronized @Nullable Schedule schedule() {
		return (this.isRecorded || this.definition.hasCronRow()) ? this.definition.schedule() : null;
	}

	/**
	 * Notes that the scheduler has been running for a while. Only the first call counts.
	 */
	synchronized void schedulerStarted(long millisAgo) {
		Schedule schedule = this.definition.schedule();
		if (!this.hasStarted && schedule != null) {
			this.hasStarted = true;
			this.schedulerStart = schedule.now() - millisAgo;
		}
	}

	/**
	 * Applies what a heartbeat has read. The holder keeps its own latest run, which may
	 * be newer than what was read.
	 * @param held the lease, if this instance holds the lock
	 * @param recorded whether the database has a run history
	 */
	synchronized void update(JobHistory stored, @Nullable HeldLease held, boolean recorded) {
		RunRecord own = this.history.last();
		boolean keepsOwn = !recorded
				|| (held != null && held == this.lease && own != null && own.epoch() == held.epoch());
		this.isDeclined &= stored.requested() == this.history.requested();
		this.isInStep &= held == this.lease;
		this.history = keepsOwn ? stored.with(own) : stored;
		this.isRecorded = recorded;
		this.lease = held;
		if (held != null && (schedule() == null || (!this.policy.catchesUp() && schedule() instanceof CronSchedule))) {
			this.skipped = 0;
		}
	}

	synchronized boolean isUpToDate(@Nullable HeldLease held) {
		return held != null && this.lease == held;
	}

	/**
	 * Forgets missed trigger times that a holder without a run history may have run
	 * unnoticed.
	 */
	synchronized void forgetUnverifiableTriggers() {
		if (this.definition.schedule() instanceof CronSchedule && !this.definition.hasCronRow()) {
			this.skipped = 0;
			this.schedulerStart = 0;
		}
	}

	/**
	 * Starts the run for a call.
	 * @param holder the URI of this instance
	 * @return {@code null} if nothing is due
	 */
	synchronized @Nullable Start start(JobCall call, HeldLease held, String holder) {
		if (!isUpToDate(held)) {
			return null;
		}
		this.policy = call.policy();
		RunRecord earlier = continued(call);
		Trigger trigger = (earlier != null) ? earlier.trigger() : select(call);
		if (trigger == null) {
			return null;
		}
		RunRecord last = this.history.last();
		boolean committed = earlier != null && (earlier.committed() || RunEnd.COMPLETED.equals(earlier.end()));
		RunRecord run = new RunRecord(this.definition.key(), (last != null) ? last.sequence() + 1 : 1, trigger, holder,
				held.epoch(), this.clock.millis(), committed, 0, null);
		Schedule schedule = schedule();
		int lost = (schedule != null && trigger.missed() > 0) ? schedule.lostBefore(trigger.time(), this.history) : 0;
		return new Start(run, lost, this.isRecorded && earlier == null);
	}

	/** Returns the previous run of the same invocation of a scheduled caller. */
	private @Nullable RunRecord continued(JobCall call) {
		return (call.invocation() != null && call.invocation().equals(this.invocation) && schedule() != null)
				? this.invocationRun : null;
	}

	private @Nullable Trigger select(JobCall call) {
		Schedule schedule = schedule();
		if (schedule == null) {
			return Trigger.first(this.clock.millis(), Trigger.CALL, 0, RetryPolicy.NEVER);
		}
		RunRecord interrupted = this.history.toRepeat();
		if (interrupted != null) {
			return interrupted.retry();
		}
		// A scheduled caller has already begun its own work, so its interval always
		// counts
		boolean inStep = this.isInStep || this.definition.caller() != null;
		if (!call.isCatchUp() && schedule.admits(call.triggerTime(), this.history, inStep)) {
			return first(schedule, call.triggerTime(), Trigger.SCHEDULE);
		}
		long missed = toCatchUp(schedule);
		if (missed != 0 && missed <= schedule.now()) {
			return first(schedule, missed, Trigger.SCHEDULE);
		}
		return this.history.isRequested(this.clock.millis()) ? first(schedule, schedule.now(), Trigger.REQUEST) : null;
	}

	private Trigger first(Schedule schedule, long time, String cause) {
		// A scheduled caller need not call the job for each of its trigger times
		int missed = (this.definition.caller() == null) ? schedule.missedBefore(time, this.history) : 0;
		RetryPolicy effective = (this.isRecorded || !this.policy.catchesUp()) ? this.policy : RetryPolicy.DEFAULT;
		return Trigger.first(time, cause, missed, effective);
	}

	/** Returns the trigger time that is to be caught up, now or later, or 0. */
	private long toCatchUp(Schedule schedule) {
		if (!this.policy.catchesUp() && schedule instanceof CronSchedule) {
			return 0;
		}
		return Math.max(schedule.afterSkip(this.skipped, this.history), afterStart(schedule));
	}

	private long afterStart(Schedule schedule) {
		return (this.schedulerStart != 0) ? schedule.afterStart(this.schedulerStart, this.hasCalled, this.history) : 0;
	}

	/** Notes that the start of a run has been stored. */
	synchronized void started(JobCall call, RunRecord run) {
		this.isInStep = !call.isCatchUp() && run.trigger().time() == call.triggerTime();
		called(call, !this.isInStep && continued(call) == null);
		this.history = this.history.with(run);
		this.invocation = call.invocation();
		this.invocationRun = run;
	}

	synchronized void ended(RunRecord run) {
		RunRecord last = this.history.last();
		if (last != null && last.sequence() == run.sequence() && last.epoch() == run.epoch()) {
			this.history = this.history.with(run);
		}
		this.invocationRun = run;
	}

	/**
	 * Notes that a call was skipped.
	 * @return the previous run of the same invocation, unless that is already recorded as
	 * interrupted
	 */
	synchronized @Nullable RunRecord skipped(JobCall call) {
		RunRecord earlier = continued(call);
		called(call, earlier == null);
		return (earlier != null && !earlier.isInterrupted()) ? earlier : null;
	}

	private void called(JobCall call, boolean isUnserved) {
		this.isDeclined = false;
		if (!call.isCatchUp()) {
			this.hasCalled = true;
			this.isInStep &= !isUnserved;
			this.skipped = isUnserved ? call.triggerTime() : 0;
		}
	}

	/**
	 * Notes that a catch-up did not reach the job, so that it is not tried repeatedly.
	 */
	synchronized void declined() {
		this.isDeclined = true;
		this.skipped = 0;
		this.schedulerStart = 0;
	}

	/**
	 * Returns in how many milliseconds a run should start that the scheduler will not
	 * call by itself, or {@link Long#MAX_VALUE}.
	 */
	synchronized long untilCatchUp() {
		Schedule schedule = schedule();
		if (schedule == null || this.isDeclined) {
			return Long.MAX_VALUE;
		}
		if (this.history.toRepeat() != null || this.history.isRequested(this.clock.millis())) {
			return 0;
		}
		long time = toCatchUp(schedule);
		return (time != 0) ? Math.max(0, time - schedule.now()) : Long.MAX_VALUE;
	}

	/** Whether this instance would have run the job by now if it held the lock. */
	synchronized boolean isWaiting() {
		Schedule schedule = schedule();
		long time = (schedule != null) ? schedule.afterSkip(this.skipped, this.history) : 0;
		return untilCatchUp() == 0 || (schedule != null && time != 0 && time <= schedule.now());
	}

	/** Whether a scheduled caller has begun to call the job and may call it again. */
	synchronized boolean isBetweenCalls() {
		ScheduledCaller caller = this.definition.caller();
		return caller != null && this.invocationRun != null && caller.isRunning();
	}

	/** Returns the trigger time of the run that should start next, if that is known. */
	synchronized @Nullable Instant due() {
		Schedule schedule = schedule();
		if (schedule == null) {
			return null;
		}
		RunRecord interrupted = this.history.toRepeat();
		long due = (interrupted != null) ? interrupted.trigger().time() : schedule.due(this.history);
		return (due != Long.MAX_VALUE) ? Instant.ofEpochMilli(due) : null;
	}

	/** Returns how many milliseconds ago a run should have started, or 0. */
	synchronized long lateness() {
		Schedule schedule = schedule();
		if (schedule == null || (this.definition.caller() != null && !isWaiting())) {
			return 0;
		}
		RunRecord interrupted = this.history.toRepeat();
		if (interrupted != null) {
			return Math.max(0, this.clock.millis() - interrupted.ended());
		}
		long due = schedule.due(this.history);
		return Math.max(0,
				schedule.now() - ((schedule instanceof CronSchedule) ? due : Math.max(due, afterStart(schedule))));
	}

	/**
	 * A run that is about to start.
	 *
	 * @param lostTriggers how many earlier trigger times were missed unexpectedly
	 * @param canResume whether the run can be resumed if it stops when it is asked to
	 */
	record Start(RunRecord run, int lostTriggers, boolean canResume) {
	}

}
