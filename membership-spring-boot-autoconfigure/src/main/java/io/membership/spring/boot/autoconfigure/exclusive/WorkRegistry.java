package io.membership.spring.boot.autoconfigure.exclusive;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * The locks and jobs that this process uses. The process is a candidate for each of these
 * locks. Thread-safe.
 */
final class WorkRegistry {

	private final MonotonicClock clock;

	private final DatabaseClock databaseClock;

	private final Map<String, WorkState> works = new ConcurrentSkipListMap<>();

	private final List<Consumer<WorkState>> watchers = new CopyOnWriteArrayList<>();

	WorkRegistry(MonotonicClock clock, DatabaseClock databaseClock) {
		this.clock = clock;
		this.databaseClock = databaseClock;
	}

	/** Returns the state of a lock, and adds it if it is new. */
	WorkState work(String name) {
		WorkState known = this.works.get(name);
		if (known != null) {
			return known;
		}
		WorkState work = this.works.computeIfAbsent(name, (key) -> new WorkState(key, this.clock));
		this.watchers.forEach((watcher) -> watcher.accept(work));
		return work;
	}

	/** Returns a job, and adds it and its lock if they are new. */
	Job job(JobDefinition definition, RetryPolicy policy) {
		return work(definition.work()).job(definition, policy, this.databaseClock);
	}

	boolean hasJob(String work, String key) {
		WorkState known = this.works.get(work);
		return known != null && known.job(key) != null;
	}

	/** Returns a live view, sorted by name. */
	Collection<WorkState> works() {
		return this.works.values();
	}

	/** Passes each existing and future lock to a listener, at least once. */
	void watch(Consumer<WorkState> watcher) {
		this.watchers.add(watcher);
		works().forEach(watcher);
	}

}
