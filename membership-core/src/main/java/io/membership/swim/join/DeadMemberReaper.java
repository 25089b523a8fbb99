package io.membership.swim.join;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.packet.Rumor;
import io.membership.support.Durations;
import io.membership.swim.gossip.GossipHandler;
import io.membership.swim.state.CapabilityNegotiator;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.PauseAwareClock;

/**
 * Removes members that died or left a long time ago, and replaces them with tombstones.
 * Seed nodes are never removed, so that the two sides of a long network partition can
 * find each other again.
 * <p>
 * This class also removes members that use another encryption key. Such a member has the
 * status {@code NON_DECRYPTABLE}, and keeps that status after it stops. Without this
 * removal, the member would stay in the list indefinitely. Each packet from the member
 * postpones the removal.
 */
public final class DeadMemberReaper {

	private static final Duration MAX_INTERVAL = Duration.ofMinutes(1);

	/**
	 * The number of reaper runs per retention time. The retention time ({@code
	 * forgetAfter}) is how long a dead member stays in the list. A higher number shortens
	 * the delay between the end of that time and the member's removal.
	 */
	private static final int RUNS_PER_RETENTION = 16;

	private final Supplier<MembershipOptions> options;

	private final MemberTable table;

	private final CapabilityNegotiator capabilities;

	private final GossipHandler gossip;

	private final ClusterJoiner joiner;

	private final Consumer<Rumor> onReaped;

	private final PauseAwareClock.Timer timer;

	public DeadMemberReaper(Supplier<MembershipOptions> options, PauseAwareClock clock, MemberTable table,
			CapabilityNegotiator capabilities, GossipHandler gossip, ClusterJoiner joiner, Consumer<Rumor> onReaped) {
		this.options = options;
		this.table = table;
		this.capabilities = capabilities;
		this.gossip = gossip;
		this.joiner = joiner;
		this.onReaped = onReaped;
		this.timer = clock.timer();
	}

	/** Starts, reschedules or stops the reaper according to the current options. */
	public void start() {
		if (this.options.get().uses(MembershipExtension.FORGETTING)) {
			this.timer.schedule(interval(), this::start);
			reap(this.options.get().forgetAfter());
		}
		else {
			this.timer.cancel();
			this.table.departed().expireTombstones(Duration.ZERO);
		}
	}

	private Duration interval() {
		Duration wanted = Duration.ofNanos(this.options.get().forgetAfter().toNanos() / RUNS_PER_RETENTION);
		return Durations.longer(Durations.shorter(wanted, MAX_INTERVAL), this.options.get().protocolPeriod());
	}

	private void reap(Duration retention) {
		if (this.table.departed().size() + this.table.departed().tombstones() == 0) {
			return;
		}
		for (Rumor lastState : this.table.departed().olderThan(retention)) {
			if (this.joiner.isSeed(lastState.uri()) || this.table.isSelf(lastState.uri())) {
				this.table.departed().restartRetention(lastState.uri());
			}
			else {
				boolean hadExtensions = this.capabilities.hasExtensions(lastState.uri());
				this.gossip.removeMember(lastState.uri(), Evidence.own(Cause.FORGOTTEN));
				this.table.departed().addTombstone(lastState, hadExtensions);
				this.onReaped.accept(lastState);
			}
		}
		this.table.departed().expireTombstones(retention);
	}

}
