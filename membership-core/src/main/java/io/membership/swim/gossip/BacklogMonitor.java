package io.membership.swim.gossip;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.swim.state.PauseAwareClock;
import io.membership.swim.state.Scheduler;

/**
 * Detects that the protocol thread has a lasting backlog, so that this node can gossip
 * less. Gossip causes most of the work in a changing cluster, and most of its packets are
 * redundant.
 * <p>
 * This class measures the <em>lag</em>, which is the time that a task without a delay
 * waits until it runs. Unlike the lateness of other timers, the lag does not depend on
 * the timer resolution of the operating system. A backlog begins with two long samples in
 * a row, so a single garbage collection does not cause one. It ends when the thread is
 * nearly idle, or when the lag has stayed short for a while. An idle node takes no
 * samples.
 */
final class BacklogMonitor {

	/** The longest lag that does not indicate a backlog. */
	static final Duration MAX_LAG = Duration.ofMillis(15);

	/** The lag of a nearly idle thread, which ends a backlog immediately. */
	static final Duration IDLE_LAG = Duration.ofMillis(1);

	/**
	 * The number of short samples in a row that end a backlog although the thread is not
	 * idle. One is not enough, because gossiping less shortens the lag at once, and the
	 * node would switch back and forth.
	 */
	static final int SAMPLES_TO_CLEAR = 25;

	private final Scheduler scheduler;

	private final Supplier<MembershipOptions> options;

	private final Consumer<Duration> onSample;

	private final Runnable onCleared;

	private final PauseAwareClock.Timer timer;

	/** The number of samples since the last long one. */
	private int shortSamples = SAMPLES_TO_CLEAR;

	private boolean backlogged;

	/**
	 * Creates the monitor of one node.
	 * @param onSample receives each sample of the lag
	 * @param onCleared runs when a backlog has ended
	 */
	BacklogMonitor(Scheduler scheduler, Supplier<MembershipOptions> options, PauseAwareClock clock,
			Consumer<Duration> onSample, Runnable onCleared) {
		this.scheduler = scheduler;
		this.options = options;
		this.onSample = onSample;
		this.onCleared = onCleared;
		this.timer = clock.timer();
	}

	/**
	 * Takes a sample of the lag, unless one is already pending. Call this method after
	 * sending gossip.
	 */
	void sample() {
		if (!this.timer.isScheduled()) {
			long startNanos = this.scheduler.nanoTime();
			this.timer.schedule(Duration.ZERO, () -> record(this.scheduler.nanoTime() - startNanos));
		}
	}

	private void record(long lagNanos) {
		this.onSample.accept(Duration.ofNanos(lagNanos));
		boolean isLong = lagNanos > MAX_LAG.toNanos();
		boolean wasBacklogged = this.backlogged;
		if (isLong) {
			this.backlogged |= this.shortSamples == 0;
			this.shortSamples = 0;
		}
		else {
			this.shortSamples = Math.min(this.shortSamples + 1, SAMPLES_TO_CLEAR);
			this.backlogged &= lagNanos > IDLE_LAG.toNanos() && this.shortSamples < SAMPLES_TO_CLEAR;
		}
		if (isLong || this.backlogged) {
			this.timer.schedule(this.options.get().gossipPeriod(), this::sample);
		}
		else if (wasBacklogged) {
			this.onCleared.run();
		}
	}

	boolean isBacklogged() {
		return this.backlogged && this.options.get().uses(MembershipExtension.LOCAL_HEALTH);
	}

}
