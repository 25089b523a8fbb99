package io.membership.spring.boot.autoconfigure.exclusive;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One exclusive work as this process has it: whether it offers, holds and runs it. Work
 * is released only between runs. Thread-safe.
 */
final class WorkState {

	private static final Logger logger = LoggerFactory.getLogger(WorkState.class);

	private final String name;

	private final MonotonicClock clock;

	private final Map<String, CronJob> jobs = new ConcurrentHashMap<>();

	private final Map<String, LongAdder> counts = new ConcurrentHashMap<>();

	private @Nullable HeldLease heldLease;

	private boolean running;

	private boolean starved;

	private long restUntil;

	private long wantedUntil;

	private boolean wasJudged;

	private volatile boolean considered;

	WorkState(String name, MonotonicClock clock) {
		this.name = checkName(name);
		this.clock = clock;
		this.restUntil = clock.millis();
		this.wantedUntil = this.restUntil;
	}

	static String checkName(String name) {
		if (name.isEmpty() || name.length() > 200 || !name.equals(name.strip())
				|| name.chars().anyMatch(Character::isISOControl)) {
			throw new IllegalArgumentException("'" + name
					+ "' is no name for exclusive work: use one line of 1 to 200 characters without spaces around it");
		}
		return name;
	}

	String name() {
		return this.name;
	}

	CronJob add(CronJob job) {
		return this.jobs.computeIfAbsent(job.key(), (key) -> job);
	}

	Collection<CronJob> jobs() {
		return this.jobs.values();
	}

	/** Returns the counter of an outcome of calls, or of a reason for takeovers. */
	LongAdder count(String what) {
		return this.counts.computeIfAbsent(what, (key) -> new LongAdder());
	}

	/** Returns the last tenure, which may be over. */
	synchronized @Nullable HeldLease heldLease() {
		return this.heldLease;
	}

	synchronized boolean isHeld() {
		return this.heldLease != null && this.heldLease.mayBegin();
	}

	synchronized void hold(HeldLease next) {
		lose();
		this.heldLease = next;
	}

	/** Ends the tenure, also in a run. */
	synchronized void lose() {
		if (this.heldLease != null) {
			this.heldLease.end();
		}
	}

	/** Ends the tenure, but not in a run. */
	synchronized void giveUp() {
		if (!this.running) {
			lose();
		}
	}

	/** Begins a run if it may, and returns its tenure. */
	synchronized @Nullable HeldLease begin(CronJob.@Nullable Turn turn, BooleanSupplier open) {
		if (this.running || !open.getAsBoolean() || this.heldLease == null || !this.heldLease.mayBegin()
				|| (turn != null && !turn.claim(this.heldLease))) {
			return null;
		}
		this.running = true;
		return this.heldLease;
	}

	synchronized void end() {
		this.running = false;
	}

	synchronized boolean isRunning() {
		return this.running;
	}

	/** Takes in a run that returned, and names the work if the first one had no guard. */
	synchronized void returned(boolean guarded) {
		this.starved = false;
		if (!this.wasJudged && !guarded) {
			logger
				.warn("No run of the exclusive work '{}' has had a guarded transaction so far. Nothing keeps a former holder from"
						+ " writing without one: use @Transactional on the thread of the run, or pass Lease.epoch() on.",
						this.name);
		}
		this.wasJudged = true;
	}

	/**
	 * Takes in that a run got no connection: others come first for a time, and are not
	 * asked to give it back.
	 */
	synchronized void starve(Duration rest) {
		this.starved = true;
		this.restUntil = this.clock.millis() + rest.toMillis();
	}

	synchronized boolean isResting() {
		return this.starved && this.clock.millis() < this.restUntil;
	}

	/**
	 * Asks for the work. Only a call does, which shows that there is a thread to do it.
	 */
	synchronized void want() {
		this.wantedUntil = this.clock.millis() + SessionEndReason.STALE_MILLIS;
	}

	synchronized boolean isWanted() {
		return !this.starved && this.clock.millis() < this.wantedUntil;
	}

	/** Tells whether a beat has looked at the work. */
	boolean isConsidered() {
		return this.considered;
	}

	void considered() {
		this.considered = true;
	}

}
