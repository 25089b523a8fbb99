package io.membership.swim.gossip;

import java.util.function.Supplier;

import io.membership.MembershipOptions;
import io.membership.message.Rumor;
import io.membership.support.RateLimit;
import io.membership.swim.state.LocalHealth;
import io.membership.swim.state.Scheduler;
import io.membership.swim.state.Transport;

/**
 * Limits how much this node broadcasts. The budget is a token bucket that counts the
 * packets for one recipient. It allows a short burst, such as the start of a small
 * cluster. Under lasting churn it allows fewer packets than gossip rounds send, and the
 * other updates wait for those rounds.
 * <p>
 * Costs are multiplied by the local health multiplier, so an overloaded node broadcasts
 * less.
 */
final class BroadcastBudget {

	/** The capacity of the bucket, in packets. */
	static final int BURST = 16;

	/** The number of gossip periods in which the bucket gains one packet. */
	static final int PERIODS_PER_PACKET = 2;

	/** The number of bytes that count as one packet. */
	private static final int PACKET_BYTES = 1400;

	private final Scheduler scheduler;

	private final Transport transport;

	private final Supplier<MembershipOptions> options;

	private final LocalHealth health;

	/** The time at which the bucket is full again. */
	private long fullAtNanos;

	BroadcastBudget(Scheduler scheduler, Transport transport, Supplier<MembershipOptions> options, LocalHealth health) {
		this.scheduler = scheduler;
		this.transport = transport;
		this.options = options;
		this.health = health;
		this.fullAtNanos = scheduler.nanoTime();
	}

	/**
	 * Charges one rumor to the budget, if enough budget is left.
	 * @param startsPacket whether the rumor is the first of a batch, and so needs a
	 * packet of its own
	 * @return whether the rumor may be broadcast
	 */
	boolean tryConsume(Rumor rumor, boolean startsPacket) {
		int bytes = Math.max(this.transport.format().sizeOfRumor(rumor), startsPacket ? PACKET_BYTES : 0);
		long nanosPerByte = PERIODS_PER_PACKET * this.options.get().gossipPeriod().toNanos() / PACKET_BYTES;
		RateLimit limit = new RateLimit(nanosPerByte, BURST * PACKET_BYTES * nanosPerByte);
		long now = this.scheduler.nanoTime();
		// The gossip period may have been shortened since the last call
		this.fullAtNanos = limit.consume(this.fullAtNanos, now, 0, limit.burstNanos());
		long afterRumor = limit.consume(this.fullAtNanos, now, bytes * this.health.multiplier(), Long.MAX_VALUE);
		if (afterRumor - now > limit.burstNanos()) {
			return false;
		}
		this.fullAtNanos = afterRumor;
		return true;
	}

}
