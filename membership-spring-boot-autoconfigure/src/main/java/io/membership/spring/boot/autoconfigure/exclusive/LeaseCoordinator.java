package io.membership.spring.boot.autoconfigure.exclusive;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import javax.sql.DataSource;

import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.exclusive.LeaseSnapshot.Profile;
import io.membership.spring.boot.autoconfigure.exclusive.LeaseSnapshot.SessionRow;
import io.membership.spring.boot.autoconfigure.internal.property.InvalidMembershipPropertyException;
import io.membership.spring.boot.autoconfigure.internal.trace.MeshTracing;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Coordinates the locks of this process between startup and shutdown. It creates the
 * session and runs the heartbeat, which renews the session, acquires and releases locks,
 * and schedules catch-ups. Thread-safe.
 */
final class LeaseCoordinator {

	private static final Logger logger = LoggerFactory.getLogger(LeaseCoordinator.class);

	/** How long startup, shutdown or the first call of a job waits for the database. */
	private static final long TIMEOUT_MILLIS = 5000;

	private final LeaseStorage storage;

	private final RunStorage runs;

	private final Session session;

	private final Fence fence;

	private final JobRunner runner;

	private final ClusterHints hints;

	private final LeaseElection election;

	private final RunRecorder recorder;

	private final JobSynchronizer jobs;

	private final JobMonitor monitor;

	private final CatchUps catchUps;

	private final Heartbeat heartbeat;

	private final Collection<WorkState> works;

	private final @Nullable RecoveryListener recovery;

	private final Duration lease;

	private final CompletableFuture<@Nullable Void> drained = new CompletableFuture<>();

	private final BooleanSupplier allowed;

	private volatile String uri = "";

	private volatile boolean shuttingDown;

	private volatile boolean draining;

	/**
	 * Creates a coordinator, which does nothing until it is started.
	 * @param allowed returns whether the application allows runs to begin
	 */
	LeaseCoordinator(DataSource dataSource, @Nullable Membership node, Supplier<ExclusiveSettings> currentSettings,
			WorkRegistry registry, ApplicationScheduler scheduler, @Nullable RecoveryListener recovery,
			BooleanSupplier allowed, MonotonicClock clock, DatabaseClock databaseClock, MeshTracing tracing) {
		ExclusiveSettings settings = currentSettings.get();
		this.works = registry.works();
		this.recovery = recovery;
		this.allowed = allowed;
		this.lease = settings.lease();
		this.heartbeat = new Heartbeat(clock);
		this.storage = new LeaseStorage(dataSource, currentSettings);
		this.runs = new RunStorage(this.storage, settings.historySize());
		this.hints = new ClusterHints(node);
		this.session = new Session(this.storage, this.hints, this.lease, clock, databaseClock,
				() -> this.works.stream().anyMatch(WorkState::isExecuting));
		this.election = new LeaseElection(this.storage, this.session, this.hints, this.lease);
		this.fence = new Fence(this.storage, settings.commitTimeout(), this::awaitHeartbeat);
		this.recorder = new RunRecorder(this.storage, this.runs, databaseClock,
				(lockName) -> recovery != null && recovery.hasRestartableTask(lockName));
		this.jobs = new JobSynchronizer(this.session, this.runs, this.recorder, registry, scheduler);
		this.catchUps = new CatchUps(scheduler, this::isOpenForSchedules);
		this.monitor = new JobMonitor(scheduler, this.catchUps, settings.overdueAfter());
		this.runner = new JobRunner(this, this.recorder, this.catchUps, databaseClock, tracing, this.lease);
	}

	/**
	 * Starts the heartbeat. Startup fails if the database is unsuitable, but not if it is
	 * down.
	 */
	void start() {
		this.hints.join((changed) -> {
			if (this.session.snapshot().sessions().values().stream().anyMatch((other) -> other.uri().equals(changed))) {
				wake();
			}
		});
		this.heartbeat.start(this::beat, this::endSession);
		awaitHeartbeat();
		if (this.session.failure() instanceof InvalidMembershipPropertyException refusal) {
			close();
			throw refusal;
		}
	}

	private long beat() {
		boolean wasDraining = this.draining;
		List<WorkState> all = List.copyOf(this.works);
		boolean wasIdle = !isRunningAny();
		try {
			Profile profile = this.hints.profile(names(all, this::isOffered), wants(all),
					(this.recovery != null) ? this.recovery.lockName() : null);
			this.uri = profile.uri();
			this.session.renew(profile);
			saveEndedRuns();
			long untilNext = this.election.settle(all);
			this.jobs.synchronize(all);
			for (WorkState work : all) {
				this.monitor.check(work, this.session.snapshot(), this.runs.isAvailable());
				this.catchUps.submit(work);
			}
			if (this.recovery != null) {
				this.recovery.onHeartbeat(this);
			}
			this.session.succeeded();
			return untilNext;
		}
		catch (Throwable ex) {
			// Retry at once after the first failure, to replace a broken connection
			return this.session.failed(ex) ? 0 : Heartbeat.PERIOD_MILLIS / 2;
		}
		finally {
			if (wasDraining) {
				this.hints.withdraw();
				if (wasIdle) {
					this.drained.complete(null);
				}
			}
		}
	}

	private void saveEndedRuns() throws SQLException {
		boolean hasUnsaved = false;
		for (WorkState work : this.works) {
			hasUnsaved |= !work.unsaved().isEmpty();
			this.recorder.flush(work);
		}
		if (hasUnsaved) {
			this.session.read();
		}
	}

	private void endSession() {
		try {
			saveEndedRuns();
		}
		catch (SQLException | RuntimeException ex) {
			logger.warn(
					"The end of a run could not be recorded, so the next lock holder will report it as interrupted: {}",
					Session.describe(ex));
		}
		this.session.close();
	}

	private static Set<String> names(List<WorkState> all, Predicate<WorkState> filter) {
		return all.stream().filter(filter).map(WorkState::name).collect(Collectors.toSet());
	}

	private static Set<String> wants(List<WorkState> all) {
		Set<String> wants = new HashSet<>(names(all, WorkState::isWanted));
		names(all, WorkState::isClaimed).forEach((name) -> wants.add(LeaseSnapshot.claim(name)));
		return wants;
	}

	private boolean isOffered(WorkState work) {
		if (!isOpen() || work.hasRunWithoutLease()) {
			// A run that has lost the lock may hang, and would block all further runs
			// here
			return false;
		}
		return !work.isResting() || this.hints.line(work.name(), this.session.snapshot(), this.session.id())
			.stream()
			.allMatch((other) -> other.id() == this.session.id());
	}

	private boolean isRunningAny() {
		return this.works.stream().anyMatch(WorkState::isRunning);
	}

	/** Returns the URI that the last heartbeat published. */
	String uri() {
		return this.uri;
	}

	/** Whether runs may begin. */
	boolean isOpen() {
		return !this.draining && this.allowed.getAsBoolean();
	}

	/**
	 * Whether scheduled runs may begin. A shutdown stops them earlier than direct calls.
	 */
	boolean isOpenForSchedules() {
		return isOpen() && !this.shuttingDown;
	}

	/**
	 * Whether a run should stop for a shutdown. The run continues instead if the next
	 * holder may lack the run history that is needed to resume it.
	 */
	boolean asksRunsToStop(String work) {
		return this.shuttingDown && this.runs.isAvailable() && !this.session.snapshot().isOfferedUnrecorded(work);
	}

	/**
	 * Claims an idle lock for a call nested in another run, and waits briefly for it.
	 * Only the holder of the outer lock makes that call, so no other instance would run
	 * it.
	 */
	void claim(WorkState work) {
		LeaseSnapshot snapshot = this.session.snapshot();
		if (isOpen() && this.session.problem() == null && this.runs.isAvailable() && !work.isHeld()
				&& !snapshot.isBusy(work.name()) && !snapshot.isHeldUnrecorded(work.name())) {
			try {
				work.claim(NeglectDetector.TIMEOUT_MILLIS + SessionEndReason.STALE_MILLIS, this::wake);
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
			}
		}
	}

	/**
	 * Requests a lock if this instance is the preferred holder, and waits for a heartbeat
	 * if that may allow the call to run.
	 */
	void askFor(WorkState work, @Nullable Job job) {
		if (!isOpen() || this.session.problem() != null || (work.isHeld() && isPrepared(work, job))) {
			return;
		}
		if (!work.isConsidered() || work.isHeld()) {
			awaitHeartbeat();
			return;
		}
		SessionRow first = this.election.first(work.name(), this.session.snapshot());
		if (first != null && first.id() == this.session.id()) {
			work.want();
		}
		if (work.isWanted() || !this.session.isFresh()) {
			this.heartbeat.awaitNext(Heartbeat.PERIOD_MILLIS);
		}
	}

	private static boolean isPrepared(WorkState work, @Nullable Job job) {
		return work.unsaved().isEmpty() && (job == null || job.isUpToDate(work.heldLease()));
	}

	LeaseStorage storage() {
		return this.storage;
	}

	RunStorage runs() {
		return this.runs;
	}

	Session session() {
		return this.session;
	}

	Fence fence() {
		return this.fence;
	}

	JobRunner runner() {
		return this.runner;
	}

	StatusReport report() {
		return new StatusReport(this.session, this.hints, this.election, this.lease);
	}

	JobReport jobReport() {
		return new JobReport(this.session.snapshot(), this.works, this.monitor::isOverdue);
	}

	void wake() {
		this.heartbeat.wake();
	}

	void awaitHeartbeat() {
		this.heartbeat.awaitNext(TIMEOUT_MILLIS);
	}

	/** Asks the runs in progress to stop. */
	void beginShutdown() {
		this.shuttingDown = true;
	}

	/**
	 * Stops new runs, and releases each lock when its run has ended.
	 * @param then called when all runs have ended
	 */
	void drain(Runnable then) {
		beginShutdown();
		this.draining = true;
		wake();
		if (!isRunningAny()) {
			awaitHeartbeat();
			this.drained.complete(null);
		}
		Future<?> unused = this.drained.thenRun(then);
	}

	/** Ends the session. Runs that are still in progress can no longer commit. */
	void close() {
		beginShutdown();
		this.draining = true;
		this.works.forEach(WorkState::lose);
		this.heartbeat.stop(TIMEOUT_MILLIS);
		this.hints.withdraw();
		this.drained.complete(null);
	}

}
