package io.membership.swim;

import java.time.Duration;

import io.membership.MemberUri;
import io.membership.MembershipExtension;

/**
 * How long this node waits for the answer to a probe before it asks others. The option is
 * the longest time; with the adaptive timeout, members that are known to answer faster
 * have less, which is how TCP decides when to send again (RFC 6298 §2). Reference nodes
 * always have all of it: they do everything in one thread, which may be busy. A node that
 * doubts itself gives everybody more (Lifeguard §IV.A).
 */
final class AckTimeout extends Part {

	/**
	 * Nobody has less: a short pause of the member, or of this process, shall not cost
	 * datagrams.
	 */
	static final Duration SHORTEST = Duration.ofMillis(100);

	/** Nobody is sent the same PING once more before that. */
	private static final Duration SHORTEST_UNTIL_REPETITION = Duration.ofMillis(50);

	AckTimeout(Context context) {
		super(context);
	}

	/** Returns how long to wait for a member, 0 for not at all. */
	Duration of(MemberUri member) {
		return this.health.stretch(unstretched(member));
	}

	/**
	 * Returns how long to wait for a member before it is asked once more, which costs
	 * less than to ask others, and finds out sooner that its process is gone.
	 */
	Duration untilRepetition(MemberUri member) {
		if (!options().uses(MembershipExtension.REFUSAL_PROBE) || !this.abilities.isCapable(member)) {
			return of(member);
		}
		Duration late = Durations.longer(SHORTEST_UNTIL_REPETITION, this.table.contact(member).late());
		return Durations.shorter(this.health.stretch(late), of(member));
	}

	private Duration unstretched(MemberUri member) {
		Duration longest = options().ackTimeout();
		RoundTripTime roundTrip = this.table.contact(member).roundTripTime();
		if (roundTrip == null || !options().uses(MembershipExtension.ADAPTIVE_TIMEOUT)
				|| !this.abilities.isCapable(member)) {
			return longest;
		}
		return Durations.shorter(longest, Durations.longer(SHORTEST, roundTrip.timeout()));
	}

}
