package io.membership.swim.gossip;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.swim.state.PauseAwareClock;
import io.membership.swim.state.Scheduler;

/**
 * Pings missing members at a limited rate. A member is missing if it is unknown or not
 * listed as alive. If an unknown member replies, the member is added to the member list.
 * If a dead member replies, the reply refutes the death. A queued member is skipped if it
 * is no longer missing when its turn comes.
 * <p>
 * Each component that sends such pings has its own queue. For example, the pings to seed
 * nodes have a separate queue. Forged gossip that fills another queue therefore cannot
 * delay those pings.
 */
public final class MissingMemberPinger {

	/**
	 * The maximum queue length. Further addresses are dropped, and are queued again when
	 * gossip next mentions them.
	 */
	private static final int MAX_QUEUED = 1024;

	private static final int BATCH_SIZE = 16;

	private static final Duration BATCH_INTERVAL = Duration.ofMillis(50);

	private final Scheduler scheduler;

	private final Supplier<MembershipOptions> options;

	private final Pace pace;

	private final Predicate<MemberUri> isMissing;

	private final Consumer<MemberUri> ping;

	private final PauseAwareClock.Timer timer;

	private List<MemberUri> queue = new ArrayList<>(0);

	public MissingMemberPinger(Scheduler scheduler, Supplier<MembershipOptions> options, PauseAwareClock clock,
			Pace pace, Predicate<MemberUri> isMissing, Consumer<MemberUri> ping) {
		this.scheduler = scheduler;
		this.options = options;
		this.pace = pace;
		this.isMissing = isMissing;
		this.ping = ping;
		this.timer = clock.timer();
	}

	/**
	 * Queues an address. The ping is sent asynchronously, never while a packet is being
	 * processed.
	 */
	void enqueue(MemberUri uri) {
		if (!isBusy()) {
			this.timer.schedule((this.pace == Pace.ONE_PER_PERIOD) ? this.options.get().ackTimeout() : Duration.ZERO,
					this::drain);
		}
		if (this.queue.size() < MAX_QUEUED && !this.queue.contains(uri)) {
			this.queue.add(uri);
		}
	}

	private void drain() {
		if (!this.queue.isEmpty()) {
			pingNextBatch(interval(), this::drain);
		}
	}

	/**
	 * Replaces the queue with the given addresses, and starts pinging them.
	 * @param responseTimeout the time to wait for responses after the last ping
	 * @param onComplete runs after that wait
	 */
	public void startRound(List<MemberUri> targets, Duration responseTimeout, Runnable onComplete) {
		this.queue = new ArrayList<>(targets);
		pingNextBatch(responseTimeout, onComplete);
	}

	/**
	 * Returns whether addresses are queued or the wait for responses is still running.
	 */
	public boolean isBusy() {
		return this.timer.isScheduled();
	}

	/**
	 * Pings the next batch. The timer is set first, so that an exception from a ping does
	 * not end the round.
	 */
	private void pingNextBatch(Duration responseTimeout, Runnable onComplete) {
		List<MemberUri> batch = new ArrayList<>();
		while (!this.queue.isEmpty() && batch.size() < ((this.pace == Pace.BATCHED) ? BATCH_SIZE : 1)) {
			int index = (this.pace == Pace.ONE_PER_PERIOD) ? this.scheduler.random().nextInt(this.queue.size()) : 0;
			MemberUri uri = this.queue.remove(index);
			if (this.isMissing.test(uri)) {
				batch.add(uri);
			}
		}
		if (this.queue.isEmpty()) {
			this.timer.schedule(responseTimeout, onComplete);
		}
		else {
			this.timer.schedule(interval(), () -> pingNextBatch(responseTimeout, onComplete));
		}
		batch.forEach(this.ping);
	}

	private Duration interval() {
		return (this.pace == Pace.ONE_PER_PERIOD) ? this.options.get().protocolPeriod() : BATCH_INTERVAL;
	}

	/**
	 * How fast a queue sends its pings.
	 */
	public enum Pace {

		/**
		 * Pings several addresses at once. Use this if a response is needed from every
		 * address.
		 */
		BATCHED,

		/**
		 * Pings one address at a time. Use this if one response is enough. This node then
		 * learns about the other members through gossip from the member that responded.
		 */
		ONE_BY_ONE,

		/**
		 * Pings one random address per protocol period. Use this if all members ping the
		 * same addresses, because a higher rate would overload the nodes at those
		 * addresses.
		 */
		ONE_PER_PERIOD

	}

}
