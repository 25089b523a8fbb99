package io.membership.swim.state;

import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.support.RateLimit;

/**
 * Detects a <em>mass join</em>: this node learns of very many new members while its
 * protocol thread is busy. That happens when a large cluster starts on busy processors.
 * <p>
 * Gossip delivers each join to each member at least ten times. During a mass join, nodes
 * therefore fetch the new members by push-pull instead, which delivers each join about
 * once.
 * <p>
 * A mass join ends when this node's member list equals a peer's, or at most
 * {@link #MAX_QUIET_PERIODS} protocol periods after the last join. Like the other
 * reactions to overload, it requires {@link MembershipExtension#LOCAL_HEALTH}.
 */
public final class MassJoinDetector {

	/** The number of simultaneous joins that is not yet a mass join. */
	public static final int MAX_NORMAL_JOINS = 100;

	/** The number of protocol periods for which a mass join can outlast its last join. */
	public static final int MAX_QUIET_PERIODS = 15;

	/** The longest time that a task waits for a protocol thread that is not busy. */
	static final Duration MAX_IDLE_LAG = Duration.ofMillis(5);

	/** The number of joins per protocol period that never adds up to a mass join. */
	static final int NORMAL_JOINS_PER_PERIOD = 8;

	private final LongSupplier nanoTime;

	private final Supplier<MembershipOptions> options;

	/** The state of the token bucket from which each join takes a token. */
	private long fullAtNanos;

	/**
	 * The time at which the last mass join ends, unless a matching digest ends it first.
	 */
	private long untilNanos;

	private boolean hasDigestMatched;

	private boolean isBusy;

	MassJoinDetector(LongSupplier nanoTime, Supplier<MembershipOptions> options) {
		this.nanoTime = nanoTime;
		this.options = options;
		this.fullAtNanos = nanoTime.getAsLong();
		this.untilNanos = this.fullAtNanos;
	}

	/** Counts a member that was added to the member list as alive. */
	void onJoin() {
		long period = periodNanos();
		this.fullAtNanos = new RateLimit(period / NORMAL_JOINS_PER_PERIOD, burstNanos()).consume(this.fullAtNanos,
				this.nanoTime.getAsLong(), 1, burstNanos() + MAX_QUIET_PERIODS * period);
		startOrExtend();
	}

	/** Records how long a task has waited for the protocol thread. */
	public void onLag(Duration lag) {
		this.isBusy = lag.compareTo(MAX_IDLE_LAG) > 0;
		if (this.isBusy) {
			startOrExtend();
		}
	}

	/** Lets a mass join last for as long as the token bucket stays empty. */
	private void startOrExtend() {
		long emptyUntilNanos = this.fullAtNanos - burstNanos();
		if (emptyUntilNanos - this.nanoTime.getAsLong() > 0 && (this.isBusy || isActive())) {
			this.untilNanos = emptyUntilNanos;
			this.hasDigestMatched = false;
		}
	}

	private long burstNanos() {
		return periodNanos() / NORMAL_JOINS_PER_PERIOD * MAX_NORMAL_JOINS;
	}

	private long periodNanos() {
		return this.options.get().protocolPeriod().toNanos();
	}

	/** Ends a mass join, because a peer has the same member list as this node. */
	public void onMatchingDigest() {
		this.fullAtNanos = this.nanoTime.getAsLong();
		this.hasDigestMatched = true;
	}

	public boolean isActive() {
		return !this.hasDigestMatched && isRecent();
	}

	/**
	 * Returns whether other nodes may still be fetching the members of a mass join, even
	 * if it has ended for this node.
	 */
	public boolean isRecent() {
		return this.nanoTime.getAsLong() - this.untilNanos < 0
				&& this.options.get().uses(MembershipExtension.LOCAL_HEALTH);
	}

}
