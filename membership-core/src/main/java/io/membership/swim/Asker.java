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
 * Whoever may live and is not heard is asked: some at a time, and only if it is still
 * missed when its turn comes. The question is a PING; whoever answers it tells of itself,
 * or refutes what it is taken for. Each reason to ask has an asker of its own, so that
 * those whom strangers name cannot keep a seed waiting.
 */
final class Asker {

	/** Whoever is one too many will be told of again. */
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

	/** Asks somebody soon, but not while a datagram is being taken in. */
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
	 * Asks many from now on, in the place of those who wait.
	 * @param pause how long they have to answer when all are asked
	 * @param then what follows on that
	 */
	void round(List<MemberUri> whom, Duration pause, Runnable then) {
		this.waiting = new ArrayList<>(whom);
		askSome(pause, then);
	}

	/** Whether somebody is still to be asked, or has time to answer. */
	boolean isBusy() {
		return this.next.isWaiting();
	}

	/** The timer is set first: a PING that fails ends no round. */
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

	/** The more one answer tells, the fewer are asked at a time. */
	enum Pace {

		/** Each answers only for itself. */
		MANY,

		/** The first one who answers tells of the others. */
		ONE_BY_ONE,

		/** All members ask the same ones: one in each period, at random, will do. */
		SELDOM

	}

}
