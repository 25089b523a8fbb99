package io.membership.spring.boot.autoconfigure.internal.exclusive.job;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.InterruptedRunPolicy;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.JobDefinition;
import io.membership.spring.boot.autoconfigure.internal.exclusive.time.DatabaseClock;
import io.membership.spring.boot.autoconfigure.internal.exclusive.time.MonotonicClock;

/**
 * The registry of the database locks and exclusive jobs that this process uses. The
 * process competes for every lock in the registry. Thread-safe.
 */
public final class LockRegistry {

	private final MonotonicClock clock;

	private final DatabaseClock databaseClock;

	private final Map<String, LocalLockState> locks = new ConcurrentSkipListMap<>();

	private final List<Consumer<LocalLockState>> listeners = new CopyOnWriteArrayList<>();

	public LockRegistry(MonotonicClock clock, DatabaseClock databaseClock) {
		this.clock = clock;
		this.databaseClock = databaseClock;
	}

	/** Returns the state of a lock, and adds it if it is new. */
	public LocalLockState lock(String name) {
		LocalLockState known = this.locks.get(name);
		if (known != null) {
			return known;
		}
		LocalLockState lock = this.locks.computeIfAbsent(name, (key) -> new LocalLockState(key, this.clock));
		this.listeners.forEach((listener) -> listener.accept(lock));
		return lock;
	}

	/**
	 * Returns the job with the given definition. Registers the job and the job's lock if
	 * they are not registered yet.
	 */
	public ExclusiveJob job(JobDefinition definition, InterruptedRunPolicy policy) {
		return lock(definition.lockName()).job(definition, policy, this.databaseClock);
	}

	boolean hasJob(String lockName, String key) {
		LocalLockState known = this.locks.get(lockName);
		return known != null && known.job(key) != null;
	}

	/** Returns a live view of the locks, sorted by name. */
	public Collection<LocalLockState> locks() {
		return this.locks.values();
	}

	/** Passes each existing and future lock to a listener, at least once. */
	public void addListener(Consumer<LocalLockState> listener) {
		this.listeners.add(listener);
		locks().forEach(listener);
	}

}
