package io.membership.swim;

import java.time.Duration;
import java.util.function.Supplier;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.message.Rumor;
import io.membership.support.Durations;

/**
 * Removes members that have been dead, non-decryptable or left for a long time, and
 * replaces them with tombstones. Seeds are never removed, so that the two sides of a long
 * network partition can find each other again.
 * <p>
 * Non-decryptable members are removed although they may be running. They never become
 * dead, so they would otherwise stay indefinitely. Each packet from such a member
 * postpones its removal.
 */
final class Forgetting {

	private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);

	/**
	 * The reaper runs this many times per retention period, which bounds how late a
	 * member is removed.
	 */
	private static final int DELAY_SHARE = 16;

	private final Supplier<MembershipOptions> options;

	private final MemberTable table;

	private final Abilities abilities;

	private final Rumors rumors;

	private final Joining joining;

	private final Clock.Timer next;

	Forgetting(Supplier<MembershipOptions> options, Clock clock, MemberTable table, Abilities abilities, Rumors rumors,
			Joining joining) {
		this.options = options;
		this.table = table;
		this.abilities = abilities;
		this.rumors = rumors;
		this.joining = joining;
		this.next = clock.timer();
	}

	/** Starts, reschedules or stops the reaper according to the current options. */
	void begin() {
		if (this.options.get().uses(MembershipExtension.FORGETTING)) {
			this.next.in(pause(), this::begin);
			forget(this.options.get().forgetAfter());
		}
		else {
			this.next.cancel();
			this.table.gone().expire(Duration.ZERO);
		}
	}

	private Duration pause() {
		Duration wanted = Duration.ofNanos(this.options.get().forgetAfter().toNanos() / DELAY_SHARE);
		return Durations.longer(Durations.shorter(wanted, LONGEST_PAUSE), this.options.get().protocolPeriod());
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
