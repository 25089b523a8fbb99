package io.membership.swim;

import java.time.Duration;

import io.membership.MembershipExtension;
import io.membership.MembershipOptions;

/**
 * How long a suspect has to refute under the options in use. As the reference does it,
 * the same time for all; with the dynamic suspicion the more, the fewer accuse it
 * (Lifeguard §IV.B); and hardly any when nothing listens there.
 */
final class SuspectTimeout extends Part {

	/** How much longer than the option the time is for a single accuser (memberlist). */
	private static final int LONGEST = 6;

	SuspectTimeout(Context context) {
		super(context);
	}

	Duration of(Suspicion suspicion) {
		MembershipOptions current = options();
		Duration shortest = shortest(current);
		if (current.uses(MembershipExtension.REFUSAL_PROBE) && suspicion.isRefused()) {
			return Durations.shorter(current.refusedTimeout(), shortest);
		}
		return (current.uses(MembershipExtension.DYNAMIC_SUSPICION) && couldBeConfirmed())
				? Suspicion.timeout(suspicion.confirmations(), shortest, shortest.multipliedBy(LONGEST)) : shortest;
	}

	private Duration shortest(MembershipOptions current) {
		double factor = current.suspicionScaling() ? Math.max(1, Math.log10(Math.max(this.table.size(), 1))) : 1;
		return Duration.ofNanos(Math.round(current.suspectTimeout().toNanos() * factor));
	}

	/**
	 * Whether there are enough others to accuse a suspect, so that their silence says
	 * something. They need not be able to say so: who is not, declares the suspect dead
	 * after its own timeout, and that is believed here too.
	 */
	private boolean couldBeConfirmed() {
		return this.table.alive() > Suspicion.CONFIRMATIONS;
	}

}
