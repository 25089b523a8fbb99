package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.membership.MemberUri;
import io.membership.MembershipOptions;

/**
 * Pings queued addresses at a limited rate, and skips addresses that are no longer
 * missing. A member that responds announces itself or refutes the state that this node
 * holds for it. Each caller has its own queue, so forged rumors cannot delay the pings to
 * seeds.
 */
final class Asker {

	/** Further addresses are dropped. Later rumors will queue them again. */
	private static final int MOST_WAITING = 1024;

	private static final int AT_ONCE = 16;

	private static final Duration GAP = Duration.ofMillis(50);

	private final Scheduler scheduler;

	private final Supplier<MembershipOptions> options;

	private final Pace pace;

	private final Predicate<MemberUri> isMissed;

	private final Consumer<MemberUri> ping;

	private final Clock.Timer next;

	private List<MemberUri> waiting = new ArrayList<>(0);

	Asker(Scheduler scheduler, Supplier<MembershipOptions> options, Clock clock, Pace pace,
			Predicate<MemberUri> isMissed, Consumer<MemberUri> ping) {
		this.scheduler = scheduler;
		this.options = options;
		this.pace = pace;
		this.isMissed = isMissed;
		this.ping = ping;
		this.next = clock.timer();
	}

	/**
	 * Queues an address. The ping is sent asynchronously, never while a packet is being
	 * processed.
	 */
	void ask(MemberUri uri) {
		if (!isBusy()) {
			this.next.in((this.pace == Pace.SELDOM) ? this.options.get().ackTimeout() : Duration.ZERO, this::goOn);
		}
		if (this.waiting.size() < MOST_WAITING && !this.waiting.contains(uri)) {
			this.waiting.add(uri);
		}
	}

	private void goOn() {
		if (!this.waiting.isEmpty()) {
			askSome(gap(), this::goOn);
		}
	}

	/**
	 * Replaces the queue with the given addresses, and starts pinging them.
	 * @param pause the time to wait for responses after the last ping
	 * @param then runs after that wait
	 */
	void round(List<MemberUri> whom, Duration pause, Runnable then) {
		this.waiting = new ArrayList<>(whom);
		askSome(pause, then);
	}

	/**
	 * Returns whether addresses are queued or the wait for responses is still running.
	 */
	boolean isBusy() {
		return this.next.isWaiting();
	}

	/**
	 * Pings the next batch. The timer is set first, so that an exception from a ping does
	 * not end the round.
	 */
	private void askSome(Duration pause, Runnable then) {
		List<MemberUri> some = new ArrayList<>();
		while (!this.waiting.isEmpty() && some.size() < ((this.pace == Pace.MANY) ? AT_ONCE : 1)) {
			int place = (this.pace == Pace.SELDOM) ? this.scheduler.random().nextInt(this.waiting.size()) : 0;
			MemberUri uri = this.waiting.remove(place);
			if (this.isMissed.test(uri)) {
				some.add(uri);
			}
		}
		if (this.waiting.isEmpty()) {
			this.next.in(pause, then);
		}
		else {
			this.next.in(gap(), () -> askSome(pause, then));
		}
		some.forEach(this.ping);
	}

	private Duration gap() {
		return (this.pace == Pace.SELDOM) ? this.options.get().protocolPeriod() : GAP;
	}

	/**
	 * The rate of pings. The more information a single response provides, the lower the
	 * rate.
	 */
	enum Pace {

		/**
		 * Pings in batches, because each response reveals only the responding member.
		 */
		MANY,

		/**
		 * Pings one address at a time, because the first response also reveals the other
		 * members.
		 */
		ONE_BY_ONE,

		/**
		 * Pings one random address per protocol period, because all members ping the same
		 * addresses.
		 */
		SELDOM

	}

}
