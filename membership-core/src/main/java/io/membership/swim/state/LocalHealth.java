package io.membership.swim.state;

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
public final class LocalHealth {

	/** The maximum score, as in memberlist. */
	static final int MAX_SCORE = 8;

	private final Scheduler scheduler;

	private final EventSink events;

	private final Supplier<MembershipOptions> options;

	private int score;

	private long lastReceivedNanos;

	public LocalHealth(Scheduler scheduler, EventSink events, Supplier<MembershipOptions> options) {
		this.scheduler = scheduler;
		this.events = events;
		this.options = options;
		this.lastReceivedNanos = scheduler.nanoTime();
	}

	/**
	 * Records that a packet arrived from another host. An ICMP port unreachable counts
	 * too.
	 */
	public void onPacketReceived() {
		this.lastReceivedNanos = this.scheduler.nanoTime();
	}

	/** Excludes a pause of this process from the time since the last received packet. */
	void onPause(Duration pause) {
		this.lastReceivedNanos = Math.min(this.lastReceivedNanos + pause.toNanos(), this.scheduler.nanoTime());
	}

	/**
	 * Returns whether this node may gossip a rumor. SUSPECT and DEAD rumors are withheld
	 * while this node has received nothing for two protocol periods. An isolated node
	 * declares one member after another dead, and each of them would have to refute that.
	 * If the members really failed, a packet from a survivor soon ends the delay.
	 */
	public boolean mayGossip(Rumor rumor) {
		boolean reportsFailure = rumor.status() == MemberStatus.SUSPECT || rumor.status() == MemberStatus.DEAD;
		return !reportsFailure || !this.options.get().uses(MembershipExtension.LOCAL_HEALTH)
				|| this.scheduler.nanoTime() - this.lastReceivedNanos <= 2
						* this.options.get().protocolPeriod().toNanos();
	}

	/** Lowers the score after a probe was answered in time. */
	public void improve() {
		adjust(-1);
	}

	/**
	 * Raises the score after a missed response, a refutation by this node, or a pause.
	 */
	public void degrade() {
		adjust(1);
	}

	/**
	 * Adds the number of missed responses to the score. A negative number lowers the
	 * score.
	 */
	public void adjust(int delta) {
		int newScore = Math.max(0, Math.min(this.score + delta, MAX_SCORE));
		int before = multiplier();
		this.score = this.options.get().uses(MembershipExtension.LOCAL_HEALTH) ? newScore : 0;
		if (multiplier() != before) {
			this.events.observer().healthChanged(multiplier());
		}
	}

	/** Returns the factor by which periods and timeouts are multiplied. */
	public int multiplier() {
		return this.options.get().uses(MembershipExtension.LOCAL_HEALTH) ? this.score + 1 : 1;
	}

	public Duration scale(Duration duration) {
		int multiplier = multiplier();
		return (multiplier == 1) ? duration : Duration.ofNanos(Math.multiplyExact(duration.toNanos(), multiplier));
	}

}
