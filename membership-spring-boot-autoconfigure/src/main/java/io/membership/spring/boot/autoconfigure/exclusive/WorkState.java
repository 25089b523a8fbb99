package io.membership.spring.boot.autoconfigure.exclusive;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of one lock in this process: whether the process holds it, requests it, or is
 * running a job under it. The lock is released only between runs. Thread-safe.
 */
final class WorkState {

	private static final Logger logger = LoggerFactory.getLogger(WorkState.class);

	private final String name;

	private final MonotonicClock clock;

	private final Map<String, Job> jobs = new ConcurrentHashMap<>();

	private final Map<String, LongAdder> counts = new ConcurrentHashMap<>();

	/** Runs whose end has not been written to the database yet. */
	private final Queue<RunRecord> unsaved = new ConcurrentLinkedQueue<>();

	private final NeglectDetector neglect;

	private @Nullable HeldLease heldLease;

	/** The lease of the run in progress. */
	private @Nullable HeldLease running;

	private boolean starved;

	private long restUntil;

	private long wantedUntil;

	private long claimedUntil;

	private long keepUntil;

	private boolean hasCheckedFencing;

	private volatile boolean executing;

	private volatile boolean processed;

	private volatile long overdueMillis;

	WorkState(String name, MonotonicClock clock) {
		this.name = checkName(name);
		this.clock = clock;
		this.neglect = new NeglectDetector(clock);
		this.restUntil = clock.millis();
		this.wantedUntil = this.restUntil;
		this.claimedUntil = this.restUntil;
		this.keepUntil = this.restUntil;
	}

	static boolean isName(String name) {
		return !name.isEmpty() && name.length() <= 200 && name.equals(name.strip())
				&& name.chars().noneMatch(Character::isISOControl);
	}

	static String checkName(String name) {
		if (!isName(name)) {
			throw new IllegalArgumentException("'" + name + "' is not a valid lock name."
					+ " Use one line of 1 to 200 characters without surrounding whitespace.");
		}
		return name;
	}

	String name() {
		return this.name;
	}

	/** Returns the job with a definition's key, and adds it if it is new. */
	Job job(JobDefinition definition, RetryPolicy policy, DatabaseClock databaseClock) {
		return this.jobs.computeIfAbsent(definition.key(), (key) -> new Job(definition, policy, databaseClock));
	}

	@Nullable Job job(String key) {
		return this.jobs.get(key);
	}

	Collection<Job> jobs() {
		return this.jobs.values();
	}

	Queue<RunRecord> unsaved() {
		return this.unsaved;
	}

	NeglectDetector neglect() {
		return this.neglect;
	}

	/** Returns the named counter, which is published as a meter. */
	LongAdder count(String what) {
		return this.counts.computeIfAbsent(what, (key) -> new LongAdder());
	}

	/** Returns the latest lease, which may have ended. */
	synchronized @Nullable HeldLease heldLease() {
		return this.heldLease;
	}

	synchronized boolean isHeld() {
		return this.heldLease != null && this.heldLease.mayBegin();
	}

	/** Whether a run could begin now. */
	synchronized boolean isReady() {
		return isHeld() && !isRunning() && this.unsaved.isEmpty();
	}

	synchronized void hold(HeldLease next) {
		lose();
		this.heldLease = next;
		// Keep a claimed lock long enough for the waiting job to start
		this.keepUntil = this.clock.millis() + (isClaimed() ? SessionEndReason.STALE_MILLIS : 0);
		this.claimedUntil = this.clock.millis();
		this.neglect.reset();
		notifyAll();
	}

	/** Ends the lease, even during a run. */
	synchronized void lose() {
		if (this.heldLease != null) {
			this.heldLease.end();
		}
	}

	/** Ends the lease, unless a run under it is in progress. */
	synchronized void giveUp() {
		if (!isRunning() || hasRunWithoutLease()) {
			lose();
		}
	}

	/**
	 * Ends the lease at another instance's request, unless a job is about to start or is
	 * between two of its calls.
	 */
	synchronized void handOver() {
		if (this.clock.millis() >= this.keepUntil && jobs().stream().noneMatch(Job::isBetweenCalls)) {
			giveUp();
		}
	}

	/**
	 * Begins a run if this instance holds the lock and is idle.
	 * @param starter prepares the run, or returns {@code null} to skip the call
	 */
	synchronized <T> @Nullable T begin(BooleanSupplier open, Function<HeldLease, @Nullable T> starter) {
		HeldLease lease = this.heldLease;
		T run = (lease != null && isReady() && open.getAsBoolean()) ? starter.apply(lease) : null;
		if (run != null) {
			this.running = lease;
		}
		return run;
	}

	synchronized void end() {
		this.running = null;
		notifyAll();
	}

	synchronized boolean isRunning() {
		return this.running != null;
	}

	/** Whether a run is still in progress after its lease has ended. */
	synchronized boolean hasRunWithoutLease() {
		return this.running != null && this.running.isOver();
	}

	/**
	 * Whether the job's own code is executing, as opposed to the recording of its run.
	 */
	boolean isExecuting() {
		return this.executing;
	}

	void setExecuting(boolean executing) {
		this.executing = executing;
	}

	synchronized void awaitEndOfRun() throws InterruptedException {
		while (isRunning()) {
			wait();
		}
	}

	/**
	 * Records that a run returned normally. Warns if the first run had no fenced
	 * transaction.
	 */
	synchronized void returned(boolean fenced) {
		this.starved = false;
		if (!this.hasCheckedFencing && !fenced) {
			logger.warn(
					"The first run under the lock '{}' had no fenced transaction, so a former holder could still write."
							+ " Use @Transactional on the job's own thread, or send Lease.epoch() as a fencing token.",
					this.name);
		}
		this.hasCheckedFencing = true;
	}

	/**
	 * Records that a run could not get a connection. This instance then yields the lock
	 * to other instances for the given time, and does not request it back.
	 */
	synchronized void starve(Duration rest) {
		this.starved = true;
		this.restUntil = this.clock.millis() + rest.toMillis();
	}

	synchronized boolean isResting() {
		return this.starved && this.clock.millis() < this.restUntil;
	}

	/**
	 * Requests the lock. Only a call of the job does so, because a call proves that this
	 * instance has a free thread.
	 */
	synchronized void want() {
		this.wantedUntil = this.clock.millis() + SessionEndReason.STALE_MILLIS;
	}

	synchronized boolean isWanted() {
		return !this.starved && this.clock.millis() < this.wantedUntil;
	}

	/** Whether this process claims the lock for a job that the holder is not running. */
	synchronized boolean isClaimed() {
		return (this.neglect.isClaiming() || this.clock.millis() < this.claimedUntil) && !isResting();
	}

	/**
	 * Claims the lock, and waits until it is acquired or the timeout has passed.
	 * @param publish triggers a heartbeat, which publishes the claim
	 */
	synchronized void claim(long millis, Runnable publish) throws InterruptedException {
		this.claimedUntil = this.clock.millis() + millis;
		publish.run();
		for (long left = millis; left > 0 && !isHeld(); left = this.claimedUntil - this.clock.millis()) {
			wait(left);
		}
	}

	/** Whether a heartbeat has processed this lock since it was registered. */
	boolean isConsidered() {
		return this.processed;
	}

	void considered() {
		this.processed = true;
	}

	/**
	 * Returns how long the most overdue job had been due at the last heartbeat, or 0.
	 */
	long overdueMillis() {
		return this.overdueMillis;
	}

	void setOverdueMillis(long millis) {
		this.overdueMillis = millis;
	}

	/** Whether the latest run of a job was interrupted and will not be repeated. */
	boolean hasAbandonedRun() {
		return jobs().stream().anyMatch((job) -> job.history().isAbandoned());
	}

}
