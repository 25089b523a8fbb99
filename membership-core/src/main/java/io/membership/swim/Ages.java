package io.membership.swim;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

import io.membership.MembershipOptions;

/**
 * How old something is of which members tell each other: in doubt too old, never too
 * young, or it would come again when others have forgotten it. The monotonic clock of
 * many systems stands still while a machine is suspended, so time that only the wall
 * clock saw counts as well. And what is read after a pause of this process may have
 * waited for as long.
 */
final class Ages extends Part {

	/** How long it takes at most to read what waited. */
	private static final Duration READING = Duration.ofMillis(100);

	/** Two clocks are not read at the same instant. */
	private static final long INACCURACY = TimeUnit.MILLISECONDS.toNanos(10);

	/** Whatever is that old is forgotten. */
	private static final long LONGEST = TimeUnit.DAYS.toNanos(1);

	private long suspendedNanos;

	private long waitedNanos;

	/** When all is read that waited. */
	private long readNanos;

	Ages(Context context) {
		super(context);
		this.readNanos = this.environment.nanoTime();
	}

	/**
	 * Takes in how much time passed since this node last did something.
	 * @param nanos by the monotonic clock
	 * @param suspendedNanos how much more it was by the wall clock
	 */
	void passed(long nanos, long suspendedNanos) {
		long suspended = (suspendedNanos > INACCURACY) ? Math.min(suspendedNanos, LONGEST) : 0;
		this.suspendedNanos += suspended;
		if (nanos + suspended > unnoticed()) {
			this.waitedNanos = nanos + suspended;
			this.readNanos = this.environment.nanoTime() + READING.toNanos();
		}
	}

	/**
	 * Returns how long a pause of a process may be that it does not notice: in each
	 * period it has to hear at least the answer to its probe.
	 */
	long unnoticed() {
		MembershipOptions current = options();
		return current.protocolPeriod().plus(current.ackTimeout()).toNanos();
	}

	/** Returns a monotonic time that does not stand still. */
	long nanoTime() {
		return this.environment.nanoTime() + this.suspendedNanos;
	}

	/** Returns how long what is read now may have waited. */
	long waited() {
		return (this.environment.nanoTime() - this.readNanos < 0) ? this.waitedNanos : 0;
	}

}
