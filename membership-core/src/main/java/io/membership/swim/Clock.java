package io.membership.swim;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.support.Durations;

/**
 * Time in which this node could not hear does not count. A pause of this process (a
 * collection of garbage, a starved processor, a suspended machine) looks from the inside
 * as if all others had gone silent. Every timer, datagram and wish of the application
 * passes this clock first, so no part acts before the pause is known.
 * <p>
 * While a machine is suspended, the monotonic clock of many systems stands still as well,
 * so the wall clock counts, too. That one may have been set ahead instead: nothing that
 * follows does any harm then, and nobody is forgotten by the wall clock.
 */
public final class Clock {

	/** The name by which users know the warnings about pauses. */
	private static final Logger logger = LoggerFactory.getLogger("io.membership.swim.Deadlines");

	/** A step that fails at once should not do so all the time. */
	static final Duration SHORTEST_PAUSE_AFTER_FAILURE = Duration.ofMillis(10);

	/** No person wants to know of pauses that are no longer, whatever the periods are. */
	private static final long SHORT = TimeUnit.SECONDS.toNanos(1);

	/** Pauses that are no longer than the last one are not written down so soon again. */
	private static final long QUIET = TimeUnit.MINUTES.toNanos(1);

	/** How long it takes at most to read what waited. */
	private static final long READING = TimeUnit.MILLISECONDS.toNanos(100);

	/** Two clocks are not read at the same instant. */
	private static final long INACCURACY = TimeUnit.MILLISECONDS.toNanos(10);

	/** Whatever is that old is forgotten. */
	private static final long OLDEST = TimeUnit.DAYS.toNanos(1);

	private final Scheduler scheduler;

	private final EventSink events;

	private final Supplier<MembershipOptions> options;

	private final LocalHealth health;

	private final Listener listener;

	private final Set<Timer> pending = new LinkedHashSet<>();

	private boolean stopped;

	private long tickNanos;

	private long tickMicros;

	/** All the time that only the wall clock saw. */
	private long suspendedNanos;

	/** How long datagrams waited in the last pause, and when all of them are read. */
	private long waitedNanos;

	private long readNanos;

	/** The last pause that was written down, and when. */
	private long loggedPause;

	private long loggedNanos;

	Clock(Scheduler scheduler, EventSink events, Supplier<MembershipOptions> options, LocalHealth health,
			Listener listener) {
		this.scheduler = scheduler;
		this.events = events;
		this.options = options;
		this.health = health;
		this.listener = listener;
		this.tickNanos = scheduler.nanoTime();
		this.tickMicros = scheduler.nowMicros();
		this.readNanos = this.tickNanos;
		this.loggedNanos = this.tickNanos - QUIET;
	}

	// Timers

	/** Returns a timer for this node's own pace. */
	public Timer timer() {
		return new Timer(false);
	}

	/**
	 * Returns a timer that judges others by their silence. A pause puts it off once, by
	 * the length of the pause or by its own, whichever is shorter.
	 */
	Timer deadline() {
		return new Timer(true);
	}

	/** Does something later, and not again if it throws an exception. */
	Cancellable after(Duration delay, Runnable task) {
		Timer timer = timer();
		timer.in(delay, () -> {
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

	/** Cancels all timers, and those that are set from now on. */
	void stop() {
		this.stopped = true;
		List.copyOf(this.pending).forEach(Timer::cancel);
	}

	// Ages, which are rather too old than too young

	/** Returns a monotonic time that goes on while the machine is suspended. */
	public long nanoTime() {
		return this.scheduler.nanoTime() + this.suspendedNanos;
	}

	/** Returns how long what is read now may have waited. */
	public long waited() {
		return (this.scheduler.nanoTime() - this.readNanos < 0) ? this.waitedNanos : 0;
	}

	/**
	 * Returns how long a pause of a process may be that it does not notice: in each
	 * period it has to hear at least the answer to its probe.
	 */
	public long unnoticed() {
		return period() + this.options.get().ackTimeout().toNanos();
	}

	// Pauses

	/** Takes in that this node runs, as it does at least once in each period. */
	void tick() {
		long nanos = this.scheduler.nanoTime();
		long micros = this.scheduler.nowMicros();
		long idle = nanos - this.tickNanos;
		long ahead = TimeUnit.MICROSECONDS.toNanos(micros - this.tickMicros);
		long suspended = (ahead > idle + INACCURACY) ? ahead - idle : 0;
		this.tickNanos = nanos;
		this.tickMicros = micros;
		age(idle, Math.min(suspended, OLDEST));
		long longestIdle = (this.health.multiplier() + 1) * period();
		if (suspended > longestIdle) {
			logger.warn("This machine was suspended for {}, or its clock was set ahead by that", seconds(suspended));
			discount(suspended);
		}
		MembershipOptions current = this.options.get();
		if (idle + suspended >= current.forgetAfter().toNanos() && current.uses(MembershipExtension.FORGETTING)) {
			this.listener.overslept();
		}
		else if (idle + suspended > longestIdle && current.uses(MembershipExtension.PAUSE_AWARENESS)) {
			this.health.stoodStill(Duration.ofNanos(idle));
			this.listener.awoke();
		}
	}

	private void age(long idle, long suspended) {
		this.suspendedNanos += suspended;
		if (idle + suspended > unnoticed()) {
			this.waitedNanos = idle + suspended;
			this.readNanos = this.tickNanos + READING;
		}
	}

	/** A deadline that is late by more than half an ack timeout shows a pause, too. */
	private void measureLateness(long dueNanos) {
		long late = this.tickNanos - dueNanos;
		if (late > Math.max(SHORT, period())
				&& dueNanos - this.loggedNanos >= ((late > this.loggedPause) ? 0 : QUIET)) {
			this.loggedPause = late;
			this.loggedNanos = this.tickNanos;
			logger.warn("This process stood still for {}, in which others may have suspected it: it had no processor"
					+ " time, collected garbage, or its machine was suspended", seconds(late));
		}
		long ackTimeout = this.options.get().ackTimeout().toNanos();
		if (ackTimeout > 0 && 2 * late > ackTimeout) {
			discount(late);
		}
	}

	private void discount(long nanos) {
		if (this.options.get().uses(MembershipExtension.PAUSE_AWARENESS)) {
			Duration pause = Duration.ofNanos(nanos);
			this.events.observer().paused(pause);
			this.health.worse();
			this.listener.paused(pause);
			List.copyOf(this.pending).forEach((timer) -> timer.putOff(pause));
		}
	}

	private long period() {
		return this.options.get().protocolPeriod().toNanos();
	}

	/** A formatter would load the data of locales, just when this process is starved. */
	private static String seconds(long nanos) {
		long tenths = Math.round(nanos / 1e8);
		return tenths / 10 + "." + tenths % 10 + " s";
	}

	/**
	 * The next step of something. Whatever a step throws, there is a next one until
	 * somebody prevents it: a step that fails before it has set another comes again.
	 */
	public final class Timer implements Cancellable {

		private final boolean isDeadline;

		private @Nullable Runnable step;

		private Duration delay = Duration.ZERO;

		private long dueNanos;

		private @Nullable Cancellable scheduled;

		private boolean mayBePutOff;

		private boolean underWay;

		private Timer(boolean isDeadline) {
			this.isDeadline = isDeadline;
		}

		/** Does something later, instead of whatever was to be done next. */
		public void in(Duration newDelay, Runnable newStep) {
			if (!Clock.this.stopped) {
				Clock.this.pending.add(this);
				schedule(newDelay);
				this.step = newStep;
				this.delay = newDelay;
				this.dueNanos = Clock.this.scheduler.nanoTime() + newDelay.toNanos();
				this.mayBePutOff = this.isDeadline;
				this.underWay = false;
			}
		}

		/** Whether there is something to be done later. */
		public boolean isWaiting() {
			return this.scheduled != null && !this.underWay;
		}

		@Override
		public void cancel() {
			replace(null);
			this.step = null;
			Clock.this.pending.remove(this);
		}

		private void putOff(Duration pause) {
			if (this.mayBePutOff && isWaiting()) {
				schedule(Durations.shorter(pause, this.delay)
					.plusNanos(Math.max(this.dueNanos - Clock.this.tickNanos, 0)));
				this.mayBePutOff = false;
			}
		}

		private void schedule(Duration wait) {
			replace(Clock.this.scheduler.schedule(wait, this::arrive));
		}

		/** The last one is let go only when there was memory for the next. */
		private void replace(@Nullable Cancellable next) {
			Cancellable last = this.scheduled;
			this.scheduled = next;
			if (last != null) {
				last.cancel();
			}
		}

		private void arrive() {
			Cancellable arrived = this.scheduled;
			Runnable due = Objects.requireNonNull(this.step);
			try {
				tick();
				if (this.mayBePutOff) {
					measureLateness(this.dueNanos);
				}
				if (this.scheduled == arrived) {
					this.underWay = true;
					due.run();
				}
			}
			catch (Throwable ex) {
				if (this.scheduled == arrived) {
					in(Durations.longer(this.delay, SHORTEST_PAUSE_AFTER_FAILURE), due);
				}
				throw ex;
			}
			finally {
				this.underWay = false;
			}
			if (this.scheduled == arrived) {
				cancel();
			}
		}

	}

	/** Is notified when the clock detects that this process was paused. */
	interface Listener {

		/**
		 * A deadline was late by the given time, which must not count against any member.
		 */
		void paused(Duration pause);

		/**
		 * This node missed a whole protocol period, so its suspicions may be outdated.
		 */
		void awoke();

		/**
		 * This node was paused for so long that other members may have reaped dead
		 * members.
		 */
		void overslept();

	}

}
