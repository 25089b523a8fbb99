package io.membership.spring.boot.autoconfigure.internal.exclusive.job;

import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

import io.membership.spring.boot.autoconfigure.internal.exclusive.lease.HeldLease;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.CronSchedule;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.InterruptedRunPolicy;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.JobDefinition;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.JobSchedule;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.RunOutcome;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.RunRecord;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.RunTrigger;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.ScheduledCaller;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.StoredJobState;
import io.membership.spring.boot.autoconfigure.internal.exclusive.time.DatabaseClock;
import org.jspecify.annotations.Nullable;

/**
 * Holds the scheduling state of one exclusive job, and decides whether a call of the job
 * runs or is skipped. Thread-safe.
 * <p>
 * This class uses the following terms:
 * <ul>
 * <li>A trigger time is a time at which the schedule wants the job to start.</li>
 * <li>A catch-up is an extra call that this library schedules for a retry, a missed
 * trigger time or an operator's request.</li>
 * <li>A scheduled caller is a {@code @Scheduled} method that is not exclusive itself, but
 * calls the job.</li>
 * <li>The run history is a pair of optional database tables that record each run.</li>
 * </ul>
 * <p>
 * A call starts at most one run. If several runs are due, the retry of an interrupted run
 * comes first. Next come the call's own trigger time, a missed trigger time, and an
 * operator's request, in that order.
 */
public final class ExclusiveJob {

	/**
	 * How much earlier than its trigger time a call may arrive and still run. A
	 * scheduler's timer drifts slightly from the wall clock.
	 */
	private static final long MAX_EARLY_MILLIS = 10;

	private final JobDefinition definition;

	private final DatabaseClock clock;

	private InterruptedRunPolicy policy;

	private StoredJobState history;

	private boolean hasRunHistory;

	/**
	 * The lease (one acquisition of the lock) that this process held when it last read
	 * the job's state from the database. A run may start only under the same lease. If
	 * the lock has changed hands since, another instance may have run the job, so the
	 * state must be read again first.
	 */
	private @Nullable HeldLease lease;

	/**
	 * The trigger time of the scheduler's latest call if that call was skipped, and
	 * otherwise 0.
	 */
	private long skipped;

	/**
	 * The trigger times of older skipped calls, for which no instance has run the job
	 * yet. Only calls by a scheduled caller are tracked here.
	 */
	private final Set<Long> earlierSkippedTriggers = new HashSet<>();

	/**
	 * The time at which this instance's scheduler started, as measured by
	 * {@link JobSchedule#now()}. This class uses the value to look for a trigger time
	 * that was missed before the scheduler started. If the value is 0, this class does
	 * not look.
	 */
	private long schedulerStart;

	private boolean hasStarted;

	private boolean hasCalled;

	/**
	 * Whether this instance's scheduler is in step with the latest run. This is true if a
	 * regular call by that scheduler, not a catch-up, started the run. The scheduler then
	 * measures its interval from that run, so its next call will be on time.
	 */
	private boolean isInPhase;

	/**
	 * Whether the last catch-up invoked the scheduled method, but that method did not
	 * call the job.
	 */
	private boolean catchUpDeclined;

	private ScheduledCallerInvocation invocation = new ScheduledCallerInvocation(null);

	ExclusiveJob(JobDefinition definition, InterruptedRunPolicy policy, DatabaseClock clock) {
		this.definition = definition;
		this.policy = policy;
		this.clock = clock;
		this.history = new StoredJobState(clock.millis(), 0, 0, null);
	}

	public JobDefinition definition() {
		return this.definition;
	}

	synchronized StoredJobState history() {
		return this.history;
	}

	/**
	 * Returns the schedule that is coordinated across all instances, or {@code null} if
	 * the job is treated as unscheduled.
	 * <p>
	 * Coordination needs a record of past runs. The run history tables provide that
	 * record for every job. Without those tables, past runs are recorded only for an
	 * exclusive method that has its own cron expression. All other jobs are then treated
	 * as unscheduled.
	 */
	public synchronized @Nullable JobSchedule schedule() {
		return (this.hasRunHistory || this.definition.hasCronRow()) ? this.definition.schedule() : null;
	}

	/**
	 * Records when the scheduler started. Only the first call of this method has an
	 * effect.
	 */
	synchronized void schedulerStarted(long millisAgo) {
		JobSchedule schedule = this.definition.schedule();
		if (!this.hasStarted && schedule != null) {
			this.hasStarted = true;
			this.schedulerStart = schedule.now() - millisAgo;
		}
	}

	/**
	 * Applies the job's state as read from the database.
	 * <p>
	 * The in-memory record of the latest run is kept in two cases:
	 * <ul>
	 * <li>This instance started that run under the lease that it still holds. The
	 * in-memory record may then be newer than the stored record.</li>
	 * <li>The database has no run history tables.</li>
	 * </ul>
	 * @param held the lease, if this instance holds the lock
	 * @param recorded whether the database has the run history tables
	 */
	synchronized void update(StoredJobState stored, @Nullable HeldLease held, boolean recorded) {
		RunRecord own = this.history.last();
		boolean keepsOwn = !recorded
				|| (held != null && held == this.lease && own != null && own.epoch() == held.epoch());
		this.catchUpDeclined &= stored.requested() == this.history.requested();
		this.isInPhase &= held == this.lease;
		this.history = keepsOwn ? stored.with(own) : stored;
		this.hasRunHistory = recorded;
		this.lease = held;
		JobSchedule schedule = schedule();
		this.earlierSkippedTriggers
			.removeIf((time) -> schedule == null || schedule.catchUpAfterSkip(time, this.history) == 0);
		if (held != null && (schedule() == null || (!this.policy.catchesUp() && schedule() instanceof CronSchedule))) {
			this.skipped = 0;
		}
	}

	public synchronized boolean isUpToDate(@Nullable HeldLease held) {
		return held != null && this.lease == held;
	}

	/**
	 * Discards the pending catch-ups. This method is called when the lock is held by an
	 * instance that does not record its runs. That instance may already have run the job
	 * for the same trigger times, so a catch-up could be a duplicate.
	 */
	public synchronized void forgetUnverifiableTriggers() {
		if (this.definition.schedule() instanceof CronSchedule && !this.definition.hasCronRow()) {
			this.skipped = 0;
			this.earlierSkippedTriggers.clear();
			this.schedulerStart = 0;
		}
	}

	/**
	 * Prepares the run for a call.
	 * @param holder the URI of this instance
	 * @return {@code null} if no run is due
	 */
	public synchronized @Nullable PendingRun start(JobCall call, HeldLease held, String holder) {
		if (!isUpToDate(held)) {
			return null;
		}
		this.policy = call.policy();
		boolean isLater = isLaterCall(call);
		RunRecord earlier = isLater ? this.invocation.run() : null;
		RunTrigger trigger = (earlier != null) ? earlier.trigger()
				: (isLater ? selectAfterSkippedCalls(call) : select(call));
		if (trigger == null) {
			return null;
		}
		RunRecord last = this.history.last();
		boolean committed = earlier != null && (earlier.committed() || RunOutcome.COMPLETED.equals(earlier.end()));
		// An operator's request for a run stays open until a run starts at or after the
		// time of the request. If the database's clock was set back, the current time may
		// be before the request time. Use the request time as the start time then, so
		// that this run closes the request.
		long now = this.clock.millis();
		long startTime = this.history.isRequested(now) ? Math.max(now, this.history.requested()) : now;
		RunRecord run = new RunRecord(this.definition.key(), (last != null) ? last.sequence() + 1 : 1, trigger, holder,
				held.epoch(), startTime, committed, 0, null);
		return new PendingRun(run, (earlier != null) ? 0 : countLostTriggers(trigger), this.hasRunHistory && !isLater);
	}

	private int countLostTriggers(RunTrigger trigger) {
		JobSchedule schedule = schedule();
		return (schedule != null && trigger.missed() > 0 && this.definition.caller() == null)
				? schedule.lostBefore(trigger.time(), this.history) : trigger.missed();
	}

	/**
	 * Returns whether a scheduled caller has already called the job during its current
	 * invocation.
	 */
	public synchronized boolean isLaterCall(JobCall call) {
		return this.invocation.includes(call) && schedule() != null;
	}

	/**
	 * Decides whether a call runs after the earlier calls of the same invocation were
	 * skipped.
	 * <p>
	 * For example, one invocation of a scheduled caller calls the job three times. The
	 * first two calls are skipped because this instance does not hold the lock yet. If
	 * the third call runs, the two skipped calls together count as one missed trigger
	 * time. They do not count if another instance has run the job for that trigger time.
	 * @return the trigger for the current call, or {@code null} to skip this call too
	 */
	private @Nullable RunTrigger selectAfterSkippedCalls(JobCall call) {
		if (!(schedule() instanceof CronSchedule cron)) {
			return select(call);
		}
		if (this.policy.catchesUp() && this.invocation.isDeferredToCatchUp(this.clock.millis())) {
			return null;
		}
		return RunTrigger.first(call.triggerTime(), RunTrigger.SCHEDULE,
				cron.allowsRun(call.triggerTime(), this.history, false) ? 1 : 0, InterruptedRunPolicy.NEVER);
	}

	private @Nullable RunTrigger select(JobCall call) {
		JobSchedule schedule = schedule();
		if (schedule == null) {
			return RunTrigger.first(this.clock.millis(), RunTrigger.CALL, 0, InterruptedRunPolicy.NEVER);
		}
		RunRecord interrupted = this.history.runToRetry();
		if (interrupted != null) {
			return interrupted.retry();
		}
		// Do not skip the call of a scheduled caller just because the job's interval has
		// not passed yet. The scheduled caller may already have done other work in this
		// invocation.
		boolean inPhase = this.isInPhase || this.definition.caller() != null;
		// Skip a call that arrives before its trigger time. A catch-up will call the job
		// again at the trigger time.
		boolean isEarly = this.policy.catchesUp() && call.triggerTime() - schedule.now() > MAX_EARLY_MILLIS;
		if (!call.isCatchUp() && !isEarly && schedule.allowsRun(call.triggerTime(), this.history, inPhase)) {
			return firstAttempt(schedule, call.triggerTime(), RunTrigger.SCHEDULE);
		}
		long missed = catchUpTime(schedule);
		if (missed != 0 && missed <= schedule.now()) {
			return firstAttempt(schedule, missed, RunTrigger.SCHEDULE);
		}
		return this.history.isRequested(this.clock.millis())
				? firstAttempt(schedule, schedule.now(), RunTrigger.REQUEST) : null;
	}

	private RunTrigger firstAttempt(JobSchedule schedule, long time, String cause) {
		int missed = (this.definition.caller() == null) ? schedule.missedBefore(time, this.history)
				: countSkippedBefore(schedule, time);
		InterruptedRunPolicy effective = (this.hasRunHistory || !this.policy.catchesUp()) ? this.policy
				: InterruptedRunPolicy.DEFAULT;
		return RunTrigger.first(time, cause, missed, effective);
	}

	/**
	 * Counts the missed trigger times of a job that has a scheduled caller. A trigger
	 * time counts only if the scheduled caller called the job and that call was skipped.
	 * A trigger time without a call does not count, because the scheduled caller may have
	 * chosen not to call the job.
	 */
	private int countSkippedBefore(JobSchedule schedule, long triggerTime) {
		return !(schedule instanceof CronSchedule) ? 0
				: (int) Stream.concat(this.earlierSkippedTriggers.stream(), Stream.of(this.skipped))
					.distinct()
					.filter((time) -> time < triggerTime && schedule.catchUpAfterSkip(time, this.history) != 0)
					.count();
	}

	/**
	 * Returns the trigger time that needs a catch-up, or 0 if there is none. The time may
	 * still be in the future.
	 */
	private long catchUpTime(JobSchedule schedule) {
		if (!this.policy.catchesUp() && schedule instanceof CronSchedule) {
			return 0;
		}
		return Math.max(schedule.catchUpAfterSkip(this.skipped, this.history), startupCatchUpTime(schedule));
	}

	private long startupCatchUpTime(JobSchedule schedule) {
		return (this.schedulerStart != 0)
				? schedule.catchUpAfterStart(this.schedulerStart, this.hasCalled, this.history) : 0;
	}

	/** Updates the state after the start of a run has been stored. */
	synchronized void onStarted(JobCall call, RunRecord run) {
		this.history = this.history.with(run);
		if (!isLaterCall(call)) {
			this.isInPhase = !call.isCatchUp() && run.trigger().time() == call.triggerTime();
			onFirstCall(call, !this.isInPhase);
		}
		this.invocation.onRun(run);
	}

	synchronized void onEnded(RunRecord run) {
		if (isSameRun(this.history.last(), run)) {
			this.history = this.history.with(run);
		}
		if (isSameRun(this.invocation.run(), run)) {
			this.invocation.onRun(run);
		}
	}

	private static boolean isSameRun(@Nullable RunRecord one, RunRecord other) {
		return one != null && one.sequence() == other.sequence() && one.epoch() == other.epoch();
	}

	/**
	 * Records that a call was skipped.
	 * <p>
	 * A scheduled caller may call the job several times in one invocation. If an earlier
	 * call ran to its end and this call is skipped, only part of the invocation's work
	 * was done. The run of the earlier call must then be marked as interrupted.
	 * @return the run to mark as interrupted, or {@code null} if there is none
	 */
	public synchronized @Nullable RunRecord skipped(JobCall call) {
		if (!isLaterCall(call)) {
			onFirstCall(call, true);
		}
		this.invocation.onSkipped(this.clock.millis());
		RunRecord earlier = this.invocation.run();
		return (earlier != null && !earlier.isUnfinished() && !earlier.isInterrupted()) ? earlier : null;
	}

	private void onFirstCall(JobCall call, boolean wasSkipped) {
		this.invocation = new ScheduledCallerInvocation(call.invocation());
		this.catchUpDeclined = false;
		if (call.isCatchUp()) {
			return;
		}
		if (this.skipped != 0 && call.invocation() != null && schedule() instanceof CronSchedule
				&& this.earlierSkippedTriggers.size() < CronSchedule.MAX_COUNT) {
			this.earlierSkippedTriggers.add(this.skipped);
		}
		this.hasCalled = true;
		this.isInPhase &= !wasSkipped;
		this.skipped = wasSkipped ? call.triggerTime() : 0;
	}

	/**
	 * Records that a catch-up invoked the scheduled method, but the method did not call
	 * the job. The catch-up is then not tried again.
	 */
	public synchronized void onCatchUpDeclined() {
		this.catchUpDeclined = true;
		this.skipped = 0;
		this.schedulerStart = 0;
	}

	/**
	 * Returns the milliseconds until a catch-up should start, or {@link Long#MAX_VALUE}
	 * if none is needed.
	 */
	synchronized long millisUntilCatchUp() {
		JobSchedule schedule = schedule();
		if (schedule == null || this.catchUpDeclined) {
			return Long.MAX_VALUE;
		}
		if (this.history.runToRetry() != null || this.history.isRequested(this.clock.millis())) {
			return 0;
		}
		long time = catchUpTime(schedule);
		return (time != 0) ? Math.max(0, time - schedule.now()) : Long.MAX_VALUE;
	}

	/**
	 * Returns whether the job is waiting for the lock. A job is waiting if a run is due,
	 * and this instance would start that run if it held the lock. If the job keeps
	 * waiting, this instance asks the holder for the lock.
	 * <p>
	 * A run counts as due only if its trigger time has passed on both the local clock and
	 * the database's clock. Otherwise, an instance whose clock is ahead would take the
	 * lock from a holder that runs on time.
	 */
	public synchronized boolean isWaiting() {
		JobSchedule schedule = schedule();
		if (schedule == null || this.catchUpDeclined) {
			return false;
		}
		long now = this.clock.millis();
		long time = Math.max(schedule.catchUpAfterSkip(this.skipped, this.history), catchUpTime(schedule));
		return this.history.runToRetry() != null || this.history.isRequested(now)
				|| (time != 0 && time <= Math.min(schedule.now(), now));
	}

	/** Whether a scheduled caller has just called the job and may call it again. */
	synchronized boolean isBetweenCalls() {
		ScheduledCaller caller = this.definition.caller();
		return caller != null && this.invocation.hasJustRun(this.clock.millis()) && caller.isRunning();
	}

	/** Returns the trigger time of the run that should start next, if that is known. */
	synchronized @Nullable Instant due() {
		JobSchedule schedule = schedule();
		if (schedule == null) {
			return null;
		}
		RunRecord interrupted = this.history.runToRetry();
		long due = (interrupted != null) ? interrupted.trigger().time() : schedule.due(this.history);
		return (due != Long.MAX_VALUE) ? Instant.ofEpochMilli(due) : null;
	}

	/** Returns how many milliseconds ago a run should have started, or 0. */
	synchronized long latenessMillis() {
		JobSchedule schedule = schedule();
		if (schedule == null || (this.definition.caller() != null && !isWaiting())) {
			return 0;
		}
		RunRecord interrupted = this.history.runToRetry();
		if (interrupted != null) {
			return Math.max(0, this.clock.millis() - interrupted.ended());
		}
		long due = schedule.due(this.history);
		return Math.max(0, schedule.now()
				- ((schedule instanceof CronSchedule) ? due : Math.max(due, startupCatchUpTime(schedule))));
	}

	/**
	 * A run that is about to start.
	 *
	 * @param lostTriggers the number of trigger times that were missed before this run.
	 * Trigger times that passed during the previous run do not count.
	 * @param canResume whether the run can be resumed later if it is asked to stop early
	 */
	public record PendingRun(RunRecord run, int lostTriggers, boolean canResume) {
	}

}
