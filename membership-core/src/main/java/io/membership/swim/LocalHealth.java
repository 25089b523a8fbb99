package io.membership.swim;

import java.time.Duration;
import java.util.function.Supplier;

import io.membership.MemberStatus;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.message.Rumor;

/**
 * Maintains the local health multiplier (Lifeguard §IV.A). A node that misses responses
 * from many members is probably slow itself. It then probes, contacts seeds and runs
 * anti-entropy less often, and uses longer timeouts. The multiplier is always 1 if the
 * extension is disabled.
 */
final class LocalHealth {

	/** The maximum score, as in memberlist. */
	static final int WORST = 8;

	private final Scheduler scheduler;

	private final EventSink events;

	private final Supplier<MembershipOptions> options;

	private int score;

	private long heardNanos;

	LocalHealth(Scheduler scheduler, EventSink events, Supplier<MembershipOptions> options) {
		this.scheduler = scheduler;
		this.events = events;
		this.options = options;
		this.heardNanos = scheduler.nanoTime();
	}

	/**
	 * Records that a packet arrived from another host. An ICMP port unreachable counts
	 * too.
	 */
	void heard() {
		this.heardNanos = this.scheduler.nanoTime();
	}

	/** Excludes a pause of this process from the time since the last received packet. */
	void stoodStill(Duration pause) {
		this.heardNanos = Math.min(this.heardNanos + pause.toNanos(), this.scheduler.nanoTime());
	}

	/**
	 * Returns whether this node may gossip a rumor. SUSPECT and DEAD rumors are withheld
	 * while this node has received nothing for two protocol periods. An isolated node
	 * declares one member after another dead, and each of them would have to refute that.
	 * If the members really failed, a packet from a survivor soon ends the delay.
	 */
	boolean mayTell(Rumor belief) {
		boolean accuses = belief.status() == MemberStatus.SUSPECT || belief.status() == MemberStatus.DEAD;
		return !accuses || !this.options.get().uses(MembershipExtension.LOCAL_HEALTH)
				|| this.scheduler.nanoTime() - this.heardNanos <= 2 * this.options.get().protocolPeriod().toNanos();
	}

	/** Lowers the score after a probe was answered in time. */
	void better() {
		change(-1);
	}

	/**
	 * Raises the score after a missed response, a refutation by this node, or a pause.
	 */
	void worse() {
		change(1);
	}

	/**
	 * Adds the number of missed responses to the score. A negative number lowers the
	 * score.
	 */
	void change(int missing) {
		int newScore = Math.max(0, Math.min(this.score + missing, WORST));
		int before = multiplier();
		this.score = this.options.get().uses(MembershipExtension.LOCAL_HEALTH) ? newScore : 0;
		if (multiplier() != before) {
			this.events.observer().healthChanged(multiplier());
		}
	}

	/** Returns the factor by which periods and timeouts are multiplied. */
	int multiplier() {
		return this.options.get().uses(MembershipExtension.LOCAL_HEALTH) ? this.score + 1 : 1;
	}

	Duration stretch(Duration duration) {
		int multiplier = multiplier();
		return (multiplier == 1) ? duration : Duration.ofNanos(Math.multiplyExact(duration.toNanos(), multiplier));
	}

}
