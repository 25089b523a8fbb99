package io.membership.publication;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import io.membership.MemberUri;
import io.membership.message.Hash64;
import io.membership.support.RateLimit;
import org.jspecify.annotations.Nullable;

/**
 * How much may be published, by all members together, since each hears all of it. Every
 * member counts what it publishes and what it hears.
 * <p>
 * The budget binds whoever speaks: nobody hears more of one origin than that may publish,
 * and while too much is being said, those are refused who said more than their part.
 */
final class Budget {

	static final int PER_SECOND = 50;

	/** How many may be published at once after some silence. */
	static final int AT_ONCE = 100;

	/** How many more may arrive at once, because the network moved them closer. */
	private static final int JITTER = 10;

	/**
	 * Members that publish at the same instant do not know of each other, and may exceed
	 * the budget. They make up for that, but not for ever.
	 */
	private static final long LONGEST_DEBT = Archive.KEPT.toNanos();

	private static final long PAUSE = TimeUnit.SECONDS.toNanos(1) / PER_SECOND;

	private static final long BURST = AT_ONCE * PAUSE;

	private static final RateLimit ALL = new RateLimit(PAUSE, BURST);

	private static final RateLimit HALF = new RateLimit(PAUSE, BURST / 2);

	private static final int MOST_ACCOUNTS = 256;

	private final LongSupplier uptime;

	private long usedByAll;

	private long usedByMe;

	/** Of those who were heard last. */
	private final Map<Long, Long> usedByOrigin = new LinkedHashMap<>(0, 0.75f, true);

	Budget(LongSupplier uptime) {
		this.uptime = uptime;
	}

	/**
	 * Counts a publication of this node, unless it is too much now. Half of the budget is
	 * divided evenly, and nobody can take another's part.
	 * @param canWait whether it comes again if it is refused: such ones leave half of
	 * what may be published at once to all others, and this node's own part
	 */
	boolean admitsOwn(int members, boolean canWait) {
		long now = this.uptime.getAsLong();
		long pause = 2 * PAUSE * Math.max(1, members);
		RateLimit part = new RateLimit(pause, Math.max(BURST, pause));
		if (canWait ? HALF.isUsedUp(this.usedByAll, now)
				: (ALL.isUsedUp(this.usedByAll, now) && part.isUsedUp(this.usedByMe, now))) {
			return false;
		}
		this.usedByAll = ALL.use(this.usedByAll, now, 1, LONGEST_DEBT);
		this.usedByMe = part.use(this.usedByMe, now, 1, part.burstNanos());
		return true;
	}

	/**
	 * Counts one of another member, if that could publish it. What is made up for after a
	 * while has an account of its own, because it used the budget of its own time.
	 * @param origin {@code null} for all that are no members
	 */
	boolean admits(@Nullable MemberUri origin, long ageNanos) {
		long now = this.uptime.getAsLong();
		boolean late = ageNanos > BURST;
		long account = Hash64.fold((origin != null) ? Hash64.of(origin.toString()) : 0, late ? 1 : 0);
		long used = this.usedByOrigin.getOrDefault(account, now);
		RateLimit limit = new RateLimit(PAUSE, BURST + (late ? LONGEST_DEBT : ageNanos + JITTER * PAUSE));
		if (limit.isUsedUp(used, now)) {
			return false;
		}
		this.usedByOrigin.put(account, limit.use(used, now));
		if (this.usedByOrigin.size() > MOST_ACCOUNTS) {
			this.usedByOrigin.remove(this.usedByOrigin.keySet().iterator().next());
		}
		if (!late) {
			this.usedByAll = ALL.use(this.usedByAll, now, 1, LONGEST_DEBT);
		}
		return true;
	}

}
