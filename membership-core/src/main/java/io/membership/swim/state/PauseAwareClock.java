package io.membership.swim.state;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.support.Cancellable;
import io.membership.support.Durations;
import io.membership.support.Identity;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the protocol's timers, and compensates for pauses of this process.
 * <p>
 * A pause can be caused by garbage collection, CPU starvation or a suspended machine.
 * Afterwards, it looks as if all other members had been silent. The protocol must detect
 * the pause before it acts on that silence. Every timer, packet and application call
 * therefore updates this clock first.
 * <p>
 * On many systems, the monotonic clock stops while the machine is suspended. A forward
 * jump of the wall clock therefore also counts as a pause. This is harmless if someone
 * merely set the wall clock ahead. In particular, the jump does not cause any member to
 * be reaped.
 */
public final class PauseAwareClock {

	private static final Logger logger = LoggerFactory.getLogger(PauseAwareClock.class);

	/** The minimum delay before a failed task is retried, which prevents a busy loop. */
	static final Duration MIN_RETRY_DELAY = Duration.ofMillis(10);

	/**
	 * Pauses up to this length are never logged, however short the protocol period is.
	 */
	private static final long MIN_LOGGED_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

	/**
	 * The minimum interval between two warnings about pauses. The limit does not apply to
	 * a pause that is longer than the last logged pause.
	 */
	private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

	/** The time allowed for reading the packets that queued up during a pause. */
	private static final long DRAIN_TIME_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

	/**
	 * The tolerance for comparing the wall clock with the monotonic clock, which are not
	 * read at the same instant.
	 */
	private static final long CLOCK_TOLERANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

	/**
	 * The maximum time that one suspension of the machine adds to {@link #nanoTime}. All
	 * state that depends on this clock expires within this time, so adding more would
	 * make no difference.
	 */
	private static final long MAX_SUSPENSION_NANOS = TimeUnit.DAYS.toNanos(1);

	private final ProtocolEnvironment environment;

	private final Supplier<MembershipOptions> options;

	private final LocalHealth health;

	private final Listener listener;

	private final Set<Timer> scheduledTimers = new LinkedHashSet<>();

	private boolean stopped;

	private long tickNanos;

	private long tickMicros;

	/**
	 * The total time for which the machine was suspended. It is measured as the time by
	 * which the wall clock has advanced beyond the monotonic clock.
	 */
	private final AtomicLong suspendedNanos = new AtomicLong();

	/** The longest time that a packet may have been queued during the last pause. */
	private long queueDelayNanos;

	/**
	 * The time at which all packets that were queued during the last pause are assumed to
	 * have been read.
	 */
	private long drainedAtNanos;

	/** The length of the last pause that was logged. */
	private long loggedPauseNanos;

	private long loggedAtNanos;

	public PauseAwareClock(ProtocolEnvironment environment, Supplier<MembershipOptions> options, LocalHealth health,
			Listener listener) {
		this.environment = environment;
		this.options = options;
		this.health = health;
		this.listener = listener;
		this.tickNanos = environment.nanoTime();
		this.tickMicros = environment.nowMicros();
		this.drainedAtNanos = this.tickNanos;
		this.loggedAtNanos = this.tickNanos - LOG_INTERVAL_NANOS;
	}

	// Timers

	/** Creates a timer for this node's own activity. Pauses do not extend it. */
	public Timer timer() {
		return new Timer(false);
	}

	/**
	 * Creates a timer for awaiting a response from another member. If this process is
	 * paused, the timeout is extended by the length of the pause. The extension is
	 * granted only once, and is never longer than the original delay.
	 */
	public Timer responseTimer() {
		return new Timer(true);
	}

	/**
	 * Runs a task once after a delay. The task is not retried if it throws a runtime
	 * exception.
	 */
	public Cancellable runAfter(Duration delay, Runnable task) {
		Timer timer = timer();
		timer.schedule(delay, () -> {
			try {
				task.run();
			}
			catch (RuntimeException ex) {
				timer.cancel();
				throw ex;
			}
		});
		return timer;
	}

	/** Cancels all timers, and ignores any that are scheduled later. */
	public void stop() {
		this.stopped = true;
		List.copyOf(this.scheduledTimers).forEach(Timer::cancel);
	}

	// Measuring the age of packets and events. These methods may overestimate an age, but
	// never underestimate it.

	/** Returns a monotonic time that keeps advancing while the machine is suspended. */
	public long nanoTime() {
		return this.environment.nanoTime() + suspendedNanos();
	}

	/**
	 * Returns the length of all suspensions. A forward step of the clock counts as one.
	 */
	public long suspendedNanos() {
		return this.suspendedNanos.get();
	}

	/**
	 * Returns the maximum time, in nanoseconds, that the packet being processed may have
	 * waited because this process was paused. Returns 0 if there was no recent pause.
	 */
	public long maxQueueDelayNanos() {
		return (this.environment.nanoTime() - this.drainedAtNanos < 0) ? this.queueDelayNanos : 0;
	}

	/**
	 * Returns the longest pause, in nanoseconds, that can go undetected. A running node
	 * is active at least once per protocol period, when it receives the ACK for its
	 * probe. A gap of up to one period plus the ack timeout is therefore normal.
	 */
	public long maxUndetectedPauseNanos() {
		return period() + this.options.get().ackTimeout().toNanos();
	}

	// Pauses

	/**
	 * Records that this node is running, and detects a pause since the previous call. A
	 * running node calls this method at least once per protocol period.
	 */
	void tick() {
		long nanos = this.environment.nanoTime();
		long micros = this.environment.nowMicros();
		long idle = nanos - this.tickNanos;
		long wallClockElapsed = TimeUnit.MICROSECONDS.toNanos(micros - this.tickMicros);
		long suspended = (wallClockElapsed > idle + CLOCK_TOLERANCE_NANOS) ? wallClockElapsed - idle : 0;
		this.tickNanos = nanos;
		this.tickMicros = micros;
		recordElapsed(idle, Math.min(suspended, MAX_SUSPENSION_NANOS));
		long maxIdle = (this.health.multiplier() + 1) * period();
		if (suspended > maxIdle) {
			logger.warn("This machine was suspended for {}, or its clock jumped ahead. If the machine was not "
					+ "suspended, check its time synchronization", formatSeconds(suspended));
			compensate(suspended);
		}
		MembershipOptions current = this.options.get();
		if (idle + suspended >= current.forgetAfter().toNanos() && current.uses(MembershipExtension.FORGETTING)) {
			this.listener.onLongPause();
		}
		else if (idle + suspended > maxIdle && current.uses(MembershipExtension.PAUSE_AWARENESS)) {
			this.health.onPause(Duration.ofNanos(idle));
			this.listener.onMissedPeriod();
		}
	}

	private void recordElapsed(long idle, long suspended) {
		this.suspendedNanos.addAndGet(suspended);
		if (idle + suspended > maxUndetectedPauseNanos()) {
			this.queueDelayNanos = idle + suspended;
			this.drainedAtNanos = this.tickNanos + DRAIN_TIME_NANOS;
		}
	}

	/**
	 * Detects a pause from the lateness of a timer. If the timer is late by more than
	 * half the ack timeout, this method compensates for the pause, for example by
	 * extending the pending timeouts. A long pause is also logged.
	 */
	private void measureLateness(long dueNanos) {
		long late = this.tickNanos - dueNanos;
		if (late > Math.max(MIN_LOGGED_PAUSE_NANOS, period())
				&& dueNanos - this.loggedAtNanos >= ((late > this.loggedPauseNanos) ? 0 : LOG_INTERVAL_NANOS)) {
			this.loggedPauseNanos = late;
			this.loggedAtNanos = this.tickNanos;
			logger.warn("This process was paused for {}. Other members may have suspected that it had failed. "
					+ "Check for long garbage collections, CPU starvation, a blocked log appender or a suspended machine",
					formatSeconds(late));
		}
		long ackTimeout = this.options.get().ackTimeout().toNanos();
		if (ackTimeout > 0 && 2 * late > ackTimeout) {
			compensate(late);
		}
	}

	private void compensate(long nanos) {
		if (this.options.get().uses(MembershipExtension.PAUSE_AWARENESS)) {
			Duration pause = Duration.ofNanos(nanos);
			this.environment.observer().paused(pause);
			this.health.degrade();
			this.listener.onPause(pause);
			List.copyOf(this.scheduledTimers).forEach((timer) -> timer.extend(pause));
		}
	}

	private long period() {
		return this.options.get().protocolPeriod().toNanos();
	}

	/**
	 * Formats a duration as seconds. This avoids {@code String.format}, which would load
	 * locale data just when the process is short of CPU time.
	 */
	private static String formatSeconds(long nanos) {
		long tenths = Math.round(nanos / 1e8);
		return tenths / 10 + "." + tenths % 10 + " s";
	}

	/**
	 * A reusable timer that holds at most one scheduled task.
	 * <p>
	 * A task that throws an exception is retried, so that an error never ends a periodic
	 * activity. The task is not retried if it had already rescheduled or canceled the
	 * timer.
	 */
	public final class Timer implements Cancellable {

		private final boolean awaitsResponse;

		private @Nullable Runnable task;

		private Duration delay = Duration.ZERO;

		private long dueNanos;

		private @Nullable Cancellable scheduled;

		private boolean extendable;

		private boolean executing;

		private Timer(boolean awaitsResponse) {
			this.awaitsResponse = awaitsResponse;
		}

		/** Schedules a task, replacing any task that is already scheduled. */
		public void schedule(Duration newDelay, Runnable newTask) {
			if (!PauseAwareClock.this.stopped) {
				PauseAwareClock.this.scheduledTimers.add(this);
				arm(newDelay);
				this.task = newTask;
				this.delay = newDelay;
				this.dueNanos = PauseAwareClock.this.environment.nanoTime() + newDelay.toNanos();
				this.extendable = this.awaitsResponse;
				this.executing = false;
			}
		}

		/** Returns whether a task is scheduled and has not started yet. */
		public boolean isScheduled() {
			return this.scheduled != null && !this.executing;
		}

		@Override
		public void cancel() {
			replace(null);
			this.task = null;
			PauseAwareClock.this.scheduledTimers.remove(this);
		}

		private void extend(Duration pause) {
			if (this.extendable && isScheduled()) {
				arm(Durations.shorter(pause, this.delay)
					.plusNanos(Math.max(this.dueNanos - PauseAwareClock.this.tickNanos, 0)));
				this.extendable = false;
			}
		}

		private void arm(Duration wait) {
			replace(PauseAwareClock.this.environment.schedule(wait, this::fire));
		}

		/**
		 * Replaces the scheduled task. Schedule the new task before calling this method,
		 * so that the old task still fires if scheduling throws an {@code
		 * OutOfMemoryError}.
		 */
		private void replace(@Nullable Cancellable next) {
			Cancellable previous = this.scheduled;
			this.scheduled = next;
			if (previous != null) {
				previous.cancel();
			}
		}

		private void fire() {
			Cancellable fired = this.scheduled;
			Runnable due = Objects.requireNonNull(this.task);
			try {
				tick();
				if (this.extendable) {
					measureLateness(this.dueNanos);
				}
				if (Identity.isSame(this.scheduled, fired)) {
					this.executing = true;
					due.run();
				}
			}
			catch (Throwable ex) {
				if (Identity.isSame(this.scheduled, fired)) {
					schedule(Durations.longer(this.delay, MIN_RETRY_DELAY), due);
				}
				throw ex;
			}
			finally {
				this.executing = false;
			}
			if (Identity.isSame(this.scheduled, fired)) {
				cancel();
			}
		}

	}

	/** Receives notifications when the clock detects that this process was paused. */
	public interface Listener {

		/**
		 * Called when a pause has delayed a timer that awaits a response. The listener
		 * must not count the paused time against any member's timeout.
		 */
		void onPause(Duration pause);

		/**
		 * Called when this node has missed a whole protocol period, so its suspicions may
		 * be outdated.
		 */
		void onMissedPeriod();

		/**
		 * Called after a pause so long that other members may have reaped dead members in
		 * the meantime.
		 */
		void onLongPause();

	}

}
