package io.membership.spring.boot.autoconfigure.exclusive;

import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/**
 * Decides which calls of one job run, and for which trigger. A call only offers a thread:
 * it first repeats an interrupted run, then serves its own trigger time, then a missed
 * one, and then an operator's request. Thread-safe.
 */
final class Job {

	/** A scheduler's timer and the wall clock never agree exactly. */
	private static final long MAX_EARLY_MILLIS = 10;

	private final JobDefinition definition;

	private final DatabaseClock clock;

	private RetryPolicy policy;

	private JobHistory history;

	private boolean isRecorded;

	/** The lease for which the history is complete. */
	private @Nullable HeldLease lease;

	/** The trigger time of the latest call by the scheduler that was skipped. */
	private long skipped;

	/**
	 * The trigger times of a scheduled caller's earlier skipped calls that have no run.
	 */
	private final Set<Long> skippedEarlier = new HashSet<>();

	/** By the schedule's clock, or 0 if the time before the start is not caught up. */
	private long schedulerStart;

	private boolean hasStarted;

	private boolean hasCalled;

	/** Whether the latest run was a call by this instance's scheduler. */
	private boolean isInStep;

	/** Whether the last catch-up returned without calling the job. */
	private boolean isDeclined;

	private CallerInvocation invocation = new CallerInvocation(null);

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
		Schedule schedule = schedule();
		this.skippedEarlier.removeIf((time) -> schedule == null || schedule.afterSkip(time, this.history) == 0);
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
			this.skippedEarlier.clear();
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
		boolean isLater = isLaterCall(call);
		RunRecord earlier = isLater ? this.invocation.run() : null;
		Trigger trigger = (earlier != null) ? earlier.trigger()
				: (isLater ? selectAfterSkippedCalls(call) : select(call));
		if (trigger == null) {
			return null;
		}
		RunRecord last = this.history.last();
		boolean committed = earlier != null && (earlier.committed() || RunEnd.COMPLETED.equals(earlier.end()));
		// A request counts as served even if the database's clock has been set back since
		long now = this.clock.millis();
		long started = this.history.isRequested(now) ? Math.max(now, this.history.requested()) : now;
		RunRecord run = new RunRecord(this.definition.key(), (last != null) ? last.sequence() + 1 : 1, trigger, holder,
				held.epoch(), started, committed, 0, null);
		return new Start(run, (earlier != null) ? 0 : lost(trigger), this.isRecorded && !isLater);
	}

	private int lost(Trigger trigger) {
		Schedule schedule = schedule();
		return (schedule != null && trigger.missed() > 0 && this.definition.caller() == null)
				? schedule.lostBefore(trigger.time(), this.history) : trigger.missed();
	}

	/** Whether the same invocation of a scheduled caller has called before. */
	synchronized boolean isLaterCall(JobCall call) {
		return this.invocation.includes(call) && schedule() != null;
	}

	/** A trigger time whose first calls no instance has run counts as missed. */
	private @Nullable Trigger selectAfterSkippedCalls(JobCall call) {
		if (!(schedule() instanceof CronSchedule cron)) {
			return select(call);
		}
		if (this.policy.catchesUp() && this.invocation.isLeftToCatchUp(this.clock.millis())) {
			return null;
		}
		return Trigger.first(call.triggerTime(), Trigger.SCHEDULE,
				cron.admits(call.triggerTime(), this.history, false) ? 1 : 0, RetryPolicy.NEVER);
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
		// A call that comes before its trigger time is made again at that time
		boolean isEarly = this.policy.catchesUp() && call.triggerTime() - schedule.now() > MAX_EARLY_MILLIS;
		if (!call.isCatchUp() && !isEarly && schedule.admits(call.triggerTime(), this.history, inStep)) {
			return first(schedule, call.triggerTime(), Trigger.SCHEDULE);
		}
		long missed = toCatchUp(schedule);
		if (missed != 0 && missed <= schedule.now()) {
			return first(schedule, missed, Trigger.SCHEDULE);
		}
		return this.history.isRequested(this.clock.millis()) ? first(schedule, schedule.now(), Trigger.REQUEST) : null;
	}

	private Trigger first(Schedule schedule, long time, String cause) {
		int missed = (this.definition.caller() == null) ? schedule.missedBefore(time, this.history)
				: skippedBefore(schedule, time);
		RetryPolicy effective = (this.isRecorded || !this.policy.catchesUp()) ? this.policy : RetryPolicy.DEFAULT;
		return Trigger.first(time, cause, missed, effective);
	}

	/** A scheduled caller need not call the job at each of its trigger times. */
	private int skippedBefore(Schedule schedule, long triggerTime) {
		return !(schedule instanceof CronSchedule) ? 0
				: (int) Stream.concat(this.skippedEarlier.stream(), Stream.of(this.skipped))
					.distinct()
					.filter((time) -> time < triggerTime && schedule.afterSkip(time, this.history) != 0)
					.count();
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
		this.history = this.history.with(run);
		if (!isLaterCall(call)) {
			this.isInStep = !call.isCatchUp() && run.trigger().time() == call.triggerTime();
			firstCall(call, !this.isInStep);
		}
		this.invocation.ran(run);
	}

	synchronized void ended(RunRecord run) {
		if (isSameRun(this.history.last(), run)) {
			this.history = this.history.with(run);
		}
		if (isSameRun(this.invocation.run(), run)) {
			this.invocation.ran(run);
		}
	}

	private static boolean isSameRun(@Nullable RunRecord one, RunRecord other) {
		return one != null && one.sequence() == other.sequence() && one.epoch() == other.epoch();
	}

	/**
	 * Notes that a call was skipped.
	 * @return the previous run of the same invocation, if that has ended and is not yet
	 * recorded as interrupted
	 */
	synchronized @Nullable RunRecord skipped(JobCall call) {
		if (!isLaterCall(call)) {
			firstCall(call, true);
		}
		this.invocation.skipped(this.clock.millis());
		RunRecord earlier = this.invocation.run();
		return (earlier != null && !earlier.isUnfinished() && !earlier.isInterrupted()) ? earlier : null;
	}

	private void firstCall(JobCall call, boolean isUnserved) {
		this.invocation = new CallerInvocation(call.invocation());
		this.isDeclined = false;
		if (call.isCatchUp()) {
			return;
		}
		if (this.skipped != 0 && call.invocation() != null && schedule() instanceof CronSchedule
				&& this.skippedEarlier.size() < CronSchedule.MAX_COUNT) {
			this.skippedEarlier.add(this.skipped);
		}
		this.hasCalled = true;
		this.isInStep &= !isUnserved;
		this.skipped = isUnserved ? call.triggerTime() : 0;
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

	/**
	 * Whether this instance would have run the job by now if it held the lock. A trigger
	 * time must also have passed by the database's clock, so that an instance whose clock
	 * is ahead does not take the lock from a punctual holder.
	 */
	synchronized boolean isWaiting() {
		Schedule schedule = schedule();
		if (schedule == null || this.isDeclined) {
			return false;
		}
		long now = this.clock.millis();
		long time = Math.max(schedule.afterSkip(this.skipped, this.history), toCatchUp(schedule));
		return this.history.toRepeat() != null || this.history.isRequested(now)
				|| (time != 0 && time <= Math.min(schedule.now(), now));
	}

	/** Whether a scheduled caller has just called the job and may call it again. */
	synchronized boolean isBetweenCalls() {
		ScheduledCaller caller = this.definition.caller();
		return caller != null && this.invocation.hasJustRun(this.clock.millis()) && caller.isRunning();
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
