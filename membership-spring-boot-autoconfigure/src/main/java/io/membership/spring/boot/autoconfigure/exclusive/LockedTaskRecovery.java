package io.membership.spring.boot.autoconfigure.exclusive;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

import io.membership.spring.boot.exclusive.ExclusiveWork;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers library tasks, such as Spring Batch executions, that an ended process began
 * during an exclusive run. The current lock holder restarts them under the same lock, so
 * a restarted task never overlaps with a new run.
 */
final class LockedTaskRecovery {

	private static final Logger logger = LoggerFactory.getLogger(LockedTaskRecovery.class);

	private final RepositoryHeir library;

	private final WorkRegistry registry;

	private final ExclusiveWork runner;

	private final long pauseMillis;

	private final MonotonicClock clock;

	/** The locks under which a recovery is running or waiting. */
	private final Set<String> active = ConcurrentHashMap.newKeySet();

	/** When the last failed recovery under each lock ended. */
	private final Map<String, Long> attempts = new ConcurrentHashMap<>();

	private Set<Long> openSessions = Set.of();

	private long scannedAt;

	private @Nullable Thread scanner;

	private volatile boolean hasOrphans;

	/**
	 * Creates an instance.
	 * @param pause the time between scans, and before a failed recovery is retried
	 */
	LockedTaskRecovery(RepositoryHeir library, WorkRegistry registry, ExclusiveWork runner, Duration pause,
			MonotonicClock clock) {
		this.library = library;
		this.registry = registry;
		this.runner = runner;
		this.pauseMillis = pause.toMillis();
		this.clock = clock;
		this.scannedAt = clock.millis() - this.pauseMillis;
	}

	/** Starts a scan for orphaned tasks if one is due. Runs on the heartbeat thread. */
	void attend(LeaseSnapshot snapshot) {
		if (this.scanner != null && this.scanner.isAlive()) {
			return;
		}
		Set<Long> open = snapshot.sessions()
			.keySet()
			.stream()
			.filter((id) -> snapshot.open(id) != null)
			.collect(Collectors.toSet());
		boolean isDue = this.hasOrphans || !open.containsAll(this.openSessions)
				|| this.clock.millis() - this.scannedAt >= this.pauseMillis;
		this.openSessions = open;
		if (isDue) {
			this.scannedAt = this.clock.millis();
			this.scanner = Heartbeat.daemon("membership-exclusive-orphans", this::scan);
			this.scanner.start();
		}
	}

	private void scan() {
		this.hasOrphans = false;
		try {
			for (String name : this.library.locksWithOrphans()) {
				this.hasOrphans = true;
				WorkState work = this.registry.work(name);
				Long attempt = this.attempts.get(name);
				boolean isPaused = attempt != null && this.clock.millis() - attempt < this.pauseMillis;
				if (work.isHeld() && !isPaused && this.active.add(name)) {
					Heartbeat.daemon("membership-exclusive-recovery", () -> recover(work)).start();
				}
			}
		}
		catch (RuntimeException ex) {
			logger.warn("Could not search for unfinished tasks of ended processes. Retrying in {} ms: {}",
					this.pauseMillis, Session.describe(ex));
		}
	}

	private void recover(WorkState work) {
		try {
			work.awaitEndOfRun();
			this.runner.run(work.name(), (lease) -> this.library.sweepUnder(work.name()));
		}
		catch (Throwable ex) {
			this.attempts.put(work.name(), this.clock.millis());
			logger.error("Could not recover a task of an ended process. Retrying in {} ms: name={}", this.pauseMillis,
					work.name(), ex);
		}
		finally {
			this.active.remove(work.name());
		}
	}

}
