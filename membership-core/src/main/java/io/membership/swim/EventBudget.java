package io.membership.swim;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.membership.MemberUri;
import io.membership.message.Hash64;

/**
 * How many events may be published, by all members of the mesh together, since each
 * member hears all of them. Every member counts what it publishes and what it hears (the
 * generic cell rate algorithm, ITU-T I.371).
 * <p>
 * The budget binds whoever speaks: nobody hears more of one origin than that may publish,
 * and while too much is being said, those are refused who said more than their part.
 * <p>
 * Each event reaches a member some five times. At the full budget of events that fill a
 * datagram, that is 3 Mbit/s for each member; of small ones it is a tenth.
 */
final class EventBudget extends Part {

	static final int PER_SECOND = 50;

	/** How many may be published at once after some silence. */
	static final int AT_ONCE = 100;

	/** How many more may arrive at once, because the network moved them closer. */
	static final int JITTER = 10;

	/**
	 * Members that publish at the same instant do not know of each other, and may exceed
	 * the budget. They make up for that, but not for ever.
	 */
	private static final long LONGEST_DEBT = EventMemory.KEPT.toNanos();

	private static final long PAUSE = TimeUnit.SECONDS.toNanos(1) / PER_SECOND;

	private static final long BURST = AT_ONCE * PAUSE;

	private static final int MOST_ACCOUNTS = 256;

	private final Account all;

	private final Account own;

	/** Of those who were heard last. */
	private final Map<Long, Account> origins = new LinkedHashMap<>(0, 0.75f, true);

	EventBudget(Context context) {
		super(context);
		this.all = new Account();
		this.own = new Account();
	}

	/**
	 * Whether an event of this node is too much now.
	 * @param canWait whether it comes again if it is: such events leave half of what may
	 * be published at once to all others, and this node's own part
	 */
	boolean isUsedUp(boolean canWait) {
		if (canWait) {
			return this.all.debt() + PAUSE > BURST / 2;
		}
		return this.all.debt() + PAUSE > BURST && this.own.debt() > Math.max(0, BURST - ownPause());
	}

	/** Half of the budget is divided evenly, and nobody can take another's part. */
	private long ownPause() {
		return 2 * PAUSE * Math.max(1, this.table.alive());
	}

	/** Takes in that this node published an event. */
	void use() {
		this.all.charge(PAUSE, LONGEST_DEBT);
		this.own.charge(ownPause(), Math.max(BURST, ownPause()));
	}

	/**
	 * Counts an event of another member, if that could publish it. Origins that are no
	 * members count as one. What is made up for after a while has an account of its own,
	 * because it used the budget of its own time.
	 * @return whether it may be heard now
	 */
	boolean admits(MemberUri origin, long ageNanos) {
		boolean late = ageNanos > BURST;
		long speaker = (this.table.get(origin) != null) ? Hash64.of(origin.toString()) : 0;
		Account account = this.origins.computeIfAbsent(Hash64.fold(speaker, late ? 1 : 0), (key) -> new Account());
		if (this.origins.size() > MOST_ACCOUNTS) {
			this.origins.remove(this.origins.keySet().iterator().next());
		}
		if (account.debt() + PAUSE > BURST + (late ? LONGEST_DEBT : ageNanos + JITTER * PAUSE)) {
			return false;
		}
		account.charge(PAUSE, Long.MAX_VALUE);
		if (!late) {
			this.all.charge(PAUSE, LONGEST_DEBT);
		}
		return true;
	}

	/** What was used of a budget, as the time until all of it is there again. */
	private final class Account {

		private long fullNanos = now();

		long debt() {
			return Math.max(0, this.fullNanos - now());
		}

		void charge(long nanos, long longestDebt) {
			this.fullNanos = now() + Math.min(debt() + nanos, longestDebt);
		}

		private long now() {
			return EventBudget.this.environment.nanoTime();
		}

	}

}
