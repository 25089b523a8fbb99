package io.membership.spring.boot.autoconfigure.exclusive.internal.job;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.HeldLease;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.CronSchedule;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.InterruptedRunPolicy;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.JobDefinition;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.JobSchedule;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunOutcome;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunRecord;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunTrigger;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.ScheduledCaller;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.StoredJobState;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.JobOffer;
import io.membership.spring.boot.autoconfigure.exclusive.internal.time.DatabaseClock;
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

	/**
	 * How long it may take until the heartbeat has recorded that a scheduled caller did
	 * not call the job.
	 */
	private static final long UNCALLED_DELAY_MILLIS = 2500;

	private volatile JobDefinition definition;

	/** The key of the job's row, or {@code null} until the heartbeat has found it. */
	private volatile @Nullable String key;

	/** Whether only the database says that a scheduled method calls this job. */
	private boolean isPresumed;

	/** Whether the job's bean has been replaced by one that does not schedule it. */
	private boolean isRetired;

	/** Whether Spring still has a task for the scheduled method. */
	private boolean isScheduled = true;

	/** Whether the job's row has the schedule of another version. */
	private boolean isOutdated;

	/** Whether the schedule has changed since the job's state was read. */
	private boolean needsUpdate;

	/** When this process noticed that the database had lost a run of the job, or 0. */
	private long runLostAt;

	private @Nullable RunRecord lostRun;

	/** When the job was last called, by the local wall clock. */
	private long calledAt;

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

	/**
	 * The executions of the scheduled caller that are in progress, and the latest one.
	 */
	private final List<ScheduledCallerInvocation> invocations = new ArrayList<>();

	ExclusiveJob(JobDefinition definition, InterruptedRunPolicy policy, DatabaseClock clock) {
		this.definition = definition;
		this.policy = policy;
		this.clock = clock;
		this.history = new StoredJobState(clock.millis(), 0, 0, null);
	}

	public JobDefinition definition() {
		return this.definition;
	}

	static ExclusiveJob presumed(JobDefinition definition, InterruptedRunPolicy policy, DatabaseClock clock) {
		ExclusiveJob job = new ExclusiveJob(definition, policy, clock);
		job.isPresumed = true;
		job.key = definition.defaultKey();
		return job;
	}

	public String key() {
		return Objects.requireNonNullElse(this.key, this.definition.defaultKey());
	}

	boolean hasKey() {
		return this.key != null;
	}

	synchronized void assignKey(String newKey) {
		if (!newKey.equals(key())) {
			this.lease = null;
			this.history = this.history.with(null);
		}
		this.key = newKey;
	}

	/** Records that the application has this job, possibly in a new version. */
	synchronized void confirm(JobDefinition current, InterruptedRunPolicy currentPolicy) {
		this.isPresumed = false;
		this.isRetired = false;
		this.isScheduled = true;
		this.policy = currentPolicy;
		redefine(current);
	}

	/** Takes over the task that a refresh has created for the scheduled caller. */
	synchronized void followCaller(ScheduledCaller current) {
		JobDefinition own = this.definition;
		ScheduledCaller former = own.caller();
		if (former != null && former.name().equals(current.name())) {
			redefine(JobDefinition.ofCaller(own.lockName(), own.defaultKey(), own.method(), current)
				.named(own.givenName()));
		}
	}

	private void redefine(JobDefinition current) {
		if (!Objects.equals(current.description().schedule(), this.definition.description().schedule())) {
			this.needsUpdate = true;
			this.schedulerStart = 0;
		}
		this.isInPhase &= Objects.equals(current.task(), this.definition.task());
		this.definition = current;
	}

	public synchronized void retire() {
		this.isRetired = true;
	}

	public synchronized boolean isRetired() {
		return this.isRetired;
	}

	synchronized void setScheduled(boolean scheduled) {
		this.isScheduled = scheduled;
	}

	synchronized void setOutdated(boolean outdated) {
		this.isOutdated = outdated;
	}

	/** Whether the application still has this job. */
	public synchronized boolean isActive() {
		return this.isScheduled && !this.isRetired;
	}

	synchronized boolean isPresumed() {
		return this.isPresumed;
	}

	/**
	 * Returns what other processes may rely on, or {@code null} if this one cannot run
	 * the job.
	 */
	public synchronized @Nullable JobOffer offer() {
		boolean hasDeclined = this.catchUpDeclined
				&& (this.history.runToRetry() != null || this.history.isRequested(this.clock.millis()));
		if (!hasKey() || !isActive() || hasDeclined || this.definition.schedule() == null) {
			return null;
		}
		Instant due = due();
		return new JobOffer(JobDefinition.hash(key()), this.definition.description().version(),
				(due != null) ? due.toEpochMilli() : 0);
	}

	/** Whether a call that every instance has skipped is made up for. */
	synchronized boolean canCatchUp() {
		JobSchedule schedule = schedule();
		return !isActive() || (schedule != null && (this.policy.catchesUp() || !(schedule instanceof CronSchedule)));
	}

	synchronized boolean hasAbandonedRun() {
		RunRecord last = this.history.last();
		return isActive() && (this.history.isAbandoned()
				|| (this.runLostAt != 0 && (last == null || last.started() < this.runLostAt)));
	}

	/**
	 * Records that a failover of the database has lost a run or a part of it. If nothing
	 * is left of the run, it is repeated like one that has committed nothing.
	 */
	synchronized void onRunLost(RunRecord run) {
		this.runLostAt = this.clock.millis();
		this.lostRun = run;
		this.lease = null;
		this.invocations.clear();
		if (run.trigger().policy().retries() > 0 && run.trigger().cause().equals(RunTrigger.SCHEDULE)) {
			this.skipped = Math.max(this.skipped, run.trigger().time());
		}
	}

	synchronized boolean isLost(RunRecord run) {
		return isSameRun(this.lostRun, run);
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
		this.needsUpdate = false;
		if (held != null && (schedule() == null || (!this.policy.catchesUp() && schedule() instanceof CronSchedule))) {
			this.skipped = 0;
		}
	}

	public synchronized boolean isUpToDate(@Nullable HeldLease held) {
		return held != null && this.lease == held && !this.needsUpdate;
	}

	/**
	 * Discards the pending catch-ups. This method is called when the lock is held by an
	 * instance that does not record its runs. That instance may already have run the job
	 * for the same trigger times, so a catch-up could be a duplicate.
	 */
	public synchronized void forgetUnverifiableTriggers() {
		if (this.definition.schedule() instanceof CronSchedule && !this.definition.hasCronRow()) {
			this.skipped = 0;
			this.schedulerStart = 0;
		}
	}

	/**
	 * Prepares the run for a call.
	 * @param holder the URI of this instance
	 * @return {@code null} if no run is due
	 */
	public synchronized @Nullable PendingRun start(JobCall call, HeldLease held, String holder) {
		// An execution that overlaps an earlier one would make that one skip its
		// remaining calls
		if (!isUpToDate(held)
				|| this.invocations.stream().anyMatch((other) -> other.isUnderWay() && !other.includes(call))) {
			return null;
		}
		this.policy = call.policy();
		boolean isLater = isLaterCall(call);
		RunRecord earlier = isLater ? invocationOf(call).run() : null;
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
		RunRecord run = new RunRecord(key(), (last != null) ? last.sequence() + 1 : 1, trigger, holder, held.epoch(),
				startTime, committed, 0, null);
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
		return this.invocations.stream().anyMatch((invocation) -> invocation.includes(call)) && schedule() != null;
	}

	private ScheduledCallerInvocation invocationOf(JobCall call) {
		return this.invocations.stream()
			.filter((invocation) -> invocation.includes(call))
			.findAny()
			.orElseGet(() -> new ScheduledCallerInvocation(null));
	}

	/**
	 * Returns whether a call that cannot be made up for should wait for the lock. That is
	 * so if the holder does not have the job, or has missed the previous trigger time.
	 */
	public synchronized boolean needsLock(JobCall call, boolean holderLacksJob) {
		return schedule() instanceof CronSchedule cron && !call.policy().catchesUp() && !isLaterCall(call)
				&& cron.allowsRun(call.triggerTime(), this.history, false)
				&& (holderLacksJob || (this.skipped < call.triggerTime()
						&& cron.catchUpAfterSkip(this.skipped, this.history) != 0));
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
		if (this.policy.catchesUp() && invocationOf(call).isDeferredToCatchUp(this.clock.millis())) {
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
			return firstAttempt(schedule, triggerTimeOf(call, schedule), RunTrigger.SCHEDULE);
		}
		long missed = catchUpTime(schedule);
		if (missed != 0 && missed <= schedule.now()) {
			return firstAttempt(schedule, missed, RunTrigger.SCHEDULE);
		}
		return this.history.isRequested(this.clock.millis())
				? firstAttempt(schedule, schedule.now(), RunTrigger.REQUEST) : null;
	}

	/**
	 * Another instance may have run an interval job while the call waited for the lock.
	 * The trigger time must not go back then.
	 */
	private long triggerTimeOf(JobCall call, JobSchedule schedule) {
		RunRecord last = this.history.last();
		boolean isOvertaken = !(schedule instanceof CronSchedule) && last != null
				&& call.triggerTime() <= last.trigger().time();
		return isOvertaken ? schedule.now() : call.triggerTime();
	}

	private RunTrigger firstAttempt(JobSchedule schedule, long time, String cause) {
		boolean mayBeUncalled = this.definition.caller() != null && this.skipped < time - UNCALLED_DELAY_MILLIS;
		int missed = schedule.missedBefore(mayBeUncalled ? time - UNCALLED_DELAY_MILLIS : time, countedHistory());
		InterruptedRunPolicy effective = (this.hasRunHistory || !this.policy.catchesUp()) ? this.policy
				: InterruptedRunPolicy.DEFAULT;
		return RunTrigger.first(time, cause, missed, effective);
	}

	/**
	 * Returns the state from which trigger times are counted. A scheduled caller's run is
	 * only its last call, and the scheduler skips the times up to that call's end.
	 */
	private StoredJobState countedHistory() {
		RunRecord last = this.history.last();
		boolean endsLoop = this.definition.caller() != null && schedule() instanceof CronSchedule && last != null
				&& !last.isInterrupted();
		return (last != null && endsLoop) ? this.history.countingFrom(last.ended()) : this.history;
	}

	/**
	 * Returns up to which time the due trigger times of a scheduled caller were not
	 * missed, or 0. They were not if the method has run without calling the job.
	 * @param isUnverifiable whether the lock's holder does not record its runs
	 */
	synchronized long uncalledUntil(boolean isUnverifiable) {
		ScheduledCaller caller = this.definition.caller();
		if (caller == null || !(schedule() instanceof CronSchedule cron)) {
			return 0;
		}
		Instant start = caller.startOfEndedInvocation();
		boolean hasNotCalled = start != null && start.toEpochMilli() > this.calledAt
				&& cron.catchUpAfterSkip(this.skipped, this.history) == 0;
		long until = isUnverifiable ? this.clock.millis()
				: ((start != null && hasNotCalled) ? cron.times().intendedTime(start.toEpochMilli()) : 0);
		return (cron.due(this.history) <= Math.min(until, this.clock.millis())) ? Math.min(until, this.clock.millis())
				: 0;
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
		invocationOf(call).onRun(run);
	}

	synchronized void onEnded(RunRecord run) {
		if (isSameRun(this.history.last(), run)) {
			this.history = this.history.with(run);
		}
		this.invocations.stream()
			.filter((invocation) -> isSameRun(invocation.run(), run))
			.forEach((invocation) -> invocation.onRun(run));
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
		invocationOf(call).onSkipped(this.clock.millis());
		RunRecord earlier = invocationOf(call).run();
		return (earlier != null && !earlier.isUnfinished() && !earlier.isInterrupted()) ? earlier : null;
	}

	private void onFirstCall(JobCall call, boolean wasSkipped) {
		this.invocations.removeIf((invocation) -> !invocation.isInProgress());
		this.invocations.add(new ScheduledCallerInvocation(call.invocation()));
		this.calledAt = System.currentTimeMillis();
		this.catchUpDeclined = false;
		if (call.isCatchUp()) {
			return;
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
		if (schedule == null || this.catchUpDeclined || !isActive() || this.needsUpdate) {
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
		if (schedule == null || this.catchUpDeclined || !isActive()) {
			return false;
		}
		long now = this.clock.millis();
		long time = catchUpTime(schedule);
		return this.history.runToRetry() != null || this.history.isRequested(now)
				|| (time != 0 && time <= Math.min(schedule.now(), now));
	}

	/** Whether a scheduled caller has just called the job and may call it again. */
	synchronized boolean isBetweenCalls() {
		return this.invocations.stream().anyMatch((invocation) -> invocation.hasJustRun(this.clock.millis()));
	}

	synchronized boolean isLoopUnderWay() {
		return this.invocations.stream().anyMatch(ScheduledCallerInvocation::isUnderWay);
	}

	/**
	 * Whether a scheduled caller may call the job again, and would not be resumed if a
	 * shutdown refused that call.
	 */
	public synchronized boolean hasLoopToFinish() {
		return this.invocations.stream().anyMatch((invocation) -> {
			RunRecord run = invocation.run();
			return run != null && invocation.isInProgress() && !run.isInterrupted()
					&& !run.finish(RunOutcome.SHUTDOWN, 0, true).isRepeatable();
		});
	}

	synchronized boolean isCallerRunning() {
		ScheduledCaller caller = this.definition.caller();
		return caller != null
				&& (caller.isRunning() || this.invocations.stream().anyMatch(ScheduledCallerInvocation::isInProgress));
	}

	/** Returns the trigger time of the run that should start next, if that is known. */
	synchronized @Nullable Instant due() {
		JobSchedule schedule = schedule();
		if (schedule == null) {
			return null;
		}
		RunRecord interrupted = this.history.runToRetry();
		long due = (interrupted != null) ? interrupted.trigger().time() : schedule.due(countedHistory());
		return (due != Long.MAX_VALUE) ? Instant.ofEpochMilli(due) : null;
	}

	/** Returns how many milliseconds ago a run should have started, or 0. */
	synchronized long latenessMillis() {
		JobSchedule schedule = schedule();
		// A scheduled caller may be about to call the job, or may have no reason to
		boolean mayNotBeDue = this.definition.caller() != null
				&& (isCallerRunning() || this.catchUpDeclined || !(schedule instanceof CronSchedule));
		if (schedule == null || !isActive() || this.isOutdated || this.needsUpdate || (mayNotBeDue && !isWaiting())) {
			return 0;
		}
		RunRecord interrupted = this.history.runToRetry();
		if (interrupted != null) {
			return Math.max(0, this.clock.millis() - interrupted.ended());
		}
		long due = schedule.due(countedHistory());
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

		/** Whether the run is repeated if it stops for a shutdown. */
		public boolean isRepeatedAfterShutdown() {
			RunOutcome end = this.canResume ? RunOutcome.STOPPED_FOR_SHUTDOWN : RunOutcome.SHUTDOWN;
			return this.run.finish(end, 0, true).isRepeatable();
		}

		/** Whether the run is repeated if it crashes before its first commit. */
		public boolean isRepeatedAfterCrash() {
			return this.run.finish(RunOutcome.HOLDER_GONE, 0, false).isRepeatable();
		}

	}

}
