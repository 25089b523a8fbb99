package io.membership.swim;

import java.time.Duration;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MembershipExtension;
import io.membership.message.Rumor;
import io.membership.support.Durations;

/**
 * Forgets members that are dead, non-decryptable or left for long, but never a seed: two
 * halves of a mesh that forgot each other meet again where their seeds are.
 * Non-decryptable ones are no exception, although they live, because there is no way from
 * there to dead: they would stay for ever. But each datagram of theirs counts as a sign
 * of life.
 */
final class Forgetting extends Part {

	private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);

	/** How late, at most, a member is forgotten, as a share of the time that it takes. */
	private static final int DELAY_SHARE = 16;

	private final Rumors rumors;

	private final Joining joining;

	private final Clock.Timer next = this.clock.timer();

	Forgetting(Context context, Rumors rumors, Joining joining) {
		super(context);
		this.rumors = rumors;
		this.joining = joining;
	}

	/** Begins, or goes on with other options. */
	void begin() {
		if (options().uses(MembershipExtension.FORGETTING)) {
			this.next.in(pause(), this::begin);
			forget(options().forgetAfter());
		}
		else {
			this.next.cancel();
			this.table.gone().expire(Duration.ZERO);
		}
	}

	private Duration pause() {
		Duration wanted = Duration.ofNanos(options().forgetAfter().toNanos() / DELAY_SHARE);
		return Durations.longer(Durations.shorter(wanted, LONGEST_PAUSE), options().protocolPeriod());
	}

	private void forget(Duration after) {
		if (this.table.gone().size() + this.table.gone().tombstones() == 0) {
			return;
		}
		for (Rumor last : this.table.gone().over(after)) {
			if (this.joining.isSeed(last.uri()) || this.table.isSelf(last.uri())) {
				this.table.gone().prolong(last.uri());
			}
			else {
				boolean hadExtensions = this.abilities.hasExtensions(last.uri());
				this.rumors.forget(last.uri(), Evidence.own(Cause.FORGOTTEN));
				this.table.gone().bury(last, hadExtensions);
			}
		}
		this.table.gone().expire(after);
	}

}
