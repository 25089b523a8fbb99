package io.membership.swim;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Timers that judge others by their silence. A pause of this process (a collection of
 * garbage, a suspended virtual machine, a starved processor) looks from the inside as if
 * all others had gone silent. So when a deadline comes late by more than half an ack
 * timeout, all that are pending are put off once, by the length of the pause or by their
 * own length, whichever is shorter, and suspicions likewise. That happens as well when
 * somebody else found out that the machine was suspended, and this node's clock with it.
 */
final class Deadlines extends Part {

	private static final Logger logger = LoggerFactory.getLogger(Deadlines.class);

	/** No person wants to know of pauses that are no longer, whatever the periods are. */
	private static final Duration SHORT = Duration.ofSeconds(1);

	/** Pauses that are no longer than the last one are not written down so soon again. */
	private static final Duration QUIET = Duration.ofMinutes(1);

	private final Suspicions suspicions;

	private final SuspectTimeout suspectTimeout;

	private final Set<Deadline> pending = new LinkedHashSet<>();

	private Runnable listener = () -> {
	};

	/** The last pause that was written down, and when. */
	private Duration logged = Duration.ZERO;

	private long loggedNanos;

	Deadlines(Context context) {
		super(context);
		this.suspicions = this.table.suspicions();
		this.suspectTimeout = new SuspectTimeout(context);
		this.loggedNanos = this.environment.nanoTime() - QUIET.toNanos();
	}

	/** Tells somebody of each deadline that arrives, before it counts. */
	void whenArriving(Runnable newListener) {
		this.listener = newListener;
	}

	Cancellable schedule(Duration delay, Runnable task) {
		Deadline deadline = new Deadline(delay, this.environment.nanoTime() + delay.toNanos(), task);
		deadline.timer = this.environment.schedule(delay, () -> arrive(deadline));
		this.pending.add(deadline);
		return deadline;
	}

	/** Whatever goes wrong before, the task is done or put off, unless it comes again. */
	private void arrive(Deadline deadline) {
		boolean isDue = true;
		boolean wasPutOff = deadline.putOff;
		try {
			this.listener.run();
			isDue = deadline.putOff == wasPutOff && !isPutOff(deadline);
		}
		catch (VirtualMachineError ex) {
			isDue = false;
			throw ex;
		}
		finally {
			if (isDue) {
				this.pending.remove(deadline);
				deadline.task.run();
			}
		}
	}

	private boolean isPutOff(Deadline deadline) {
		if (deadline.putOff) {
			return false;
		}
		Duration late = Duration.ofNanos(this.environment.nanoTime() - deadline.dueNanos);
		log(late, deadline.dueNanos);
		if (!isPause(late)) {
			return false;
		}
		// One whose task ran out of memory comes again, and is not pending any more
		this.pending.add(deadline);
		notice(late);
		return true;
	}

	private boolean isPause(Duration late) {
		MembershipOptions current = options();
		return current.uses(MembershipExtension.PAUSE_AWARENESS) && 2 * late.toNanos() > current.ackTimeout().toNanos()
				&& !current.ackTimeout().isZero();
	}

	/**
	 * Takes in that the wall clock went on while no deadline came nearer: this machine
	 * was suspended, or its clock was set ahead.
	 */
	void suspended(Duration pause) {
		logger.warn("This machine was suspended for {}, or its clock was set ahead by that", seconds(pause));
		if (options().uses(MembershipExtension.PAUSE_AWARENESS)) {
			notice(pause);
		}
	}

	/** Says once for each pause how long it was, however many deadlines it made late. */
	private void log(Duration pause, long dueNanos) {
		boolean isLong = pause.compareTo(SHORT) > 0 && pause.compareTo(options().protocolPeriod()) > 0;
		if (!isLong || dueNanos - this.loggedNanos < (pause.compareTo(this.logged) > 0 ? 0 : QUIET.toNanos())) {
			return;
		}
		this.logged = pause;
		this.loggedNanos = this.environment.nanoTime();
		logger.warn("This process stood still for {}, in which others may have suspected it: it had no processor"
				+ " time, collected garbage, or its machine was suspended", seconds(pause));
	}

	private static String seconds(Duration duration) {
		return String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1000.0);
	}

	private void notice(Duration pause) {
		this.environment.observer().paused(pause);
		this.health.worse();
		this.suspicions.extend(pause, this.suspectTimeout::of);
		List.copyOf(this.pending)
			.stream()
			.filter((deadline) -> !deadline.putOff)
			.forEach((deadline) -> putOff(deadline, pause));
	}

	private void putOff(Deadline deadline, Duration pause) {
		long now = this.environment.nanoTime();
		Duration left = Duration.ofNanos(Math.max(deadline.dueNanos - now, 0));
		Cancellable before = deadline.timer;
		deadline.timer = this.environment.schedule(left.plus(Durations.shorter(pause, deadline.delay)),
				() -> arrive(deadline));
		deadline.putOff = true;
		before.cancel();
	}

	private final class Deadline implements Cancellable {

		private final Duration delay;

		private final long dueNanos;

		private final Runnable task;

		private Cancellable timer = () -> {
		};

		private boolean putOff;

		Deadline(Duration delay, long dueNanos, Runnable task) {
			this.delay = delay;
			this.dueNanos = dueNanos;
			this.task = task;
		}

		@Override
		public void cancel() {
			Deadlines.this.pending.remove(this);
			this.timer.cancel();
		}

	}

}
