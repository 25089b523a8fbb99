package io.membership.spring.boot.autoconfigure.exclusive;

import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

import io.membership.spring.boot.autoconfigure.exclusive.LeaseSnapshot.SessionRow;
import io.membership.spring.boot.exclusive.ExclusiveWork;
import io.membership.spring.boot.exclusive.Heir;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the {@link Heir} beans for each ended session, under a lock so that only one
 * instance does so. The session's row is deleted only after all of them return, so an
 * interrupted recovery is repeated.
 */
final class Recovery implements RecoveryListener {

	private static final Logger logger = LoggerFactory.getLogger(Recovery.class);

	private final WorkState state;

	private final UnrecordedRunner runner;

	private final List<Heir> heirs;

	private final List<RepositoryHeir> libraries;

	private final List<LockedTaskRecovery> lockedTasks;

	private final long pauseMillis;

	private final MonotonicClock clock;

	private final Set<Long> settled = ConcurrentHashMap.newKeySet();

	private Set<Long> tried = Set.of();

	private long triedAt;

	private @Nullable Thread thread;

	/**
	 * Creates an instance.
	 * @param state the lock whose holder performs the recovery
	 * @param libraries the recoveries for libraries. They scan for orphaned tasks
	 * periodically, because a paused process can still begin a task after its session has
	 * ended.
	 * @param pause the time between scans, and before a failed recovery is retried
	 */
	Recovery(WorkState state, WorkRegistry registry, ExclusiveWork exclusiveWork, UnrecordedRunner runner,
			List<Heir> heirs, List<RepositoryHeir> libraries, Duration pause, MonotonicClock clock) {
		this.state = state;
		this.runner = runner;
		this.heirs = heirs;
		this.libraries = libraries;
		this.lockedTasks = libraries.stream()
			.filter(RepositoryHeir::runsUnderLocks)
			.map((library) -> new LockedTaskRecovery(library, registry, exclusiveWork, pause, clock))
			.toList();
		this.pauseMillis = pause.toMillis();
		this.clock = clock;
		this.triedAt = clock.millis() - this.pauseMillis;
		// Suppress the warning about a missing transaction, because a callback does not
		// have to write anything
		state.returned(true);
	}

	@Override
	public String lockName() {
		return this.state.name();
	}

	@Override
	public boolean hasRestartableTask(String lockName) {
		return this.libraries.stream().anyMatch((library) -> library.hasTaskUnder(lockName));
	}

	@Override
	public void onHeartbeat(LeaseCoordinator coordinator) throws SQLException {
		this.lockedTasks.forEach((tasks) -> tasks.attend(coordinator.session().snapshot()));
		boolean isBusy = this.thread != null && this.thread.isAlive();
		Map<Long, SessionRow> gone = new HashMap<>(coordinator.session().snapshot().sessions());
		gone.values().removeIf((session) -> session.ended() == null || !lockName().equals(session.profile().heir()));
		for (Long session : List.copyOf(this.settled)) {
			coordinator.storage().forget(session);
			this.settled.remove(session);
			gone.remove(session);
		}
		boolean isDue = !this.tried.containsAll(gone.keySet())
				|| (this.clock.millis() - this.triedAt >= this.pauseMillis
						&& !(gone.isEmpty() && this.libraries.isEmpty()));
		if (isDue && !isBusy && this.state.isHeld()) {
			this.tried = gone.keySet();
			this.triedAt = this.clock.millis();
			this.thread = Heartbeat.daemon("membership-exclusive-heir", () -> {
				this.libraries.forEach((library) -> attempt((run) -> library.sweep()));
				gone.values().forEach((session) -> attempt((run) -> inherit(session, run, coordinator)));
			});
			this.thread.start();
		}
	}

	private void inherit(SessionRow gone, ExclusiveRun run, LeaseCoordinator coordinator) {
		logger.info("Calling the recovery callbacks for an ended process: uri={} reason={}", gone.uri(), gone.ended());
		this.heirs.forEach((heir) -> heir.inherit(gone.id(), gone.uri()));
		// Repeat the recovery if a callback was asked to stop, because it may have
		// returned before its work was done
		if (!run.wasAskedToStop()) {
			this.settled.add(gone.id());
			coordinator.awaitHeartbeat();
		}
	}

	private void attempt(Consumer<ExclusiveRun> step) {
		try {
			this.runner.run(this.state, step);
		}
		catch (Throwable ex) {
			logger.error("A recovery callback failed. Retrying in {} ms.", this.pauseMillis, ex);
		}
	}

	/** Runs code under a lock without adding the run to the run history. */
	interface UnrecordedRunner {

		/** Runs the code if this instance holds the lock, and otherwise skips it. */
		void run(WorkState lock, Consumer<ExclusiveRun> code);

	}

}
