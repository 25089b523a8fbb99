package io.membership.swim.probe;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.message.Message.Capability;
import io.membership.message.Rumor;
import io.membership.support.BoundedMap;
import io.membership.support.RandomOrderIterator;
import io.membership.swim.state.Capabilities;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.PauseAwareClock;
import io.membership.swim.state.Scheduler;
import io.membership.swim.state.Suspicion;

/**
 * Detects the failure of several members on one host, which often stop together.
 * <p>
 * Fast detection depends on refusals (ICMP port unreachable), and Linux rate-limits
 * these. It sends each remote host a burst of six and then one per second, across all
 * ports. Any packet to a closed port uses up one. There is no limit within a host.
 * <p>
 * This class therefore spends the available refusals on the members that share a host
 * with a failed member. It also probes suspects on this node's own host. A member for
 * which no refusal is left gets the normal suspect timeout.
 */
public final class HostFailureDetector {

	/**
	 * The maximum number of concurrent refusal probes, slightly above a host's ICMP
	 * burst. Each probe of a running member occupies a socket for one second.
	 */
	public static final int MAX_REFUSAL_PROBES = 8;

	private final Scheduler scheduler;

	private final Supplier<MembershipOptions> options;

	private final PauseAwareClock clock;

	private final MemberTable table;

	private final Capabilities capabilities;

	private final InflightProbes probes;

	private final Consumer<MemberUri> startProbe;

	/** The time of the last reported refusal for each recently refusing host. */
	private final Map<String, Long> refusingHosts = new BoundedMap<>(MAX_REFUSAL_PROBES);

	public HostFailureDetector(Scheduler scheduler, Supplier<MembershipOptions> options, PauseAwareClock clock,
			MemberTable table, Capabilities capabilities, InflightProbes probes, Consumer<MemberUri> startProbe) {
		this.scheduler = scheduler;
		this.options = options;
		this.clock = clock;
		this.table = table;
		this.capabilities = capabilities;
		this.probes = probes;
		this.startProbe = startProbe;
	}

	static boolean shareHost(MemberUri one, MemberUri other) {
		return one.host().equals(other.host());
	}

	/**
	 * Probes the other members on the host of a member that appears to have failed,
	 * before indirect probes and gossip use up that host's refusals. Without a refusal, a
	 * host with many members is skipped: it may be overloaded, and each suspicion would
	 * add load.
	 */
	void probeHostOf(MemberUri member, boolean wasRefused) {
		Rumor failed = this.table.get(member);
		if (failed == null || !failed.isAlive() || isOnLocalHost(member)
				|| !this.options.get().uses(MembershipExtension.REFUSAL_PROBE)) {
			return;
		}
		List<Rumor> sameHost = this.table.all()
			.filter((known) -> known.isAlive() && shareHost(known.uri(), member) && !isBeingProbed(known.uri()))
			.toList();
		if (!wasRefused && sameHost.size() > MAX_REFUSAL_PROBES) {
			return;
		}
		RandomOrderIterator<Rumor> sample = new RandomOrderIterator<>(this.scheduler.random(), sameHost.size(),
				sameHost::get);
		while (sample.hasNext() && this.probes.count(Probe.Reason.SAME_HOST) < MAX_REFUSAL_PROBES) {
			this.startProbe.accept(sample.next().uri());
		}
	}

	/**
	 * Handles a new confirmation of a suspicion. Checks the suspect's port if no member
	 * has reported a refusal yet and this node is likely to get one.
	 */
	public void onSuspicionConfirmed(Suspicion suspicion) {
		if (!this.options.get().uses(MembershipExtension.REFUSAL_PROBE)) {
			return;
		}
		MemberUri suspect = suspicion.suspect();
		if (!suspicion.refused().isEmpty()) {
			this.refusingHosts.put(suspect.host(), this.scheduler.nanoTime());
		}
		else if (isOnLocalHost(suspect) ? isAmongNearest(suspect, this::isOnLocalHost)
				: needsMoreRefusals(suspect) && isAmongNearest(suspect, (any) -> true)) {
			this.clock.runAfter(Duration.ZERO, () -> checkPort(suspect));
		}
	}

	/**
	 * Returns whether the suspect's host has recently sent refusals and may have run out.
	 * With lifelines (idle TCP connections for crash detection) this check is
	 * unnecessary, because the suspect's lifeline peers have already asked members on
	 * other hosts.
	 */
	private boolean needsMoreRefusals(MemberUri suspect) {
		Long nanos = this.refusingHosts.get(suspect.host());
		return nanos != null && !this.capabilities.isSupportedBy(suspect, Capability.LIFELINES)
				&& this.scheduler.nanoTime() - nanos < this.options.get().suspectTimeout().toNanos();
	}

	/**
	 * Returns whether this node is one of the few candidates that follow the suspect on
	 * the ring. Probes from all members would overload a slow host.
	 */
	private boolean isAmongNearest(MemberUri suspect, Predicate<MemberUri> candidates) {
		return this.table.ring()
			.walkFrom(suspect, 1)
			.filter(candidates)
			.limit(MAX_REFUSAL_PROBES)
			.anyMatch(this.table::isSelf);
	}

	/**
	 * Probes a suspect because the suspecting members may have used up their refusals.
	 * This node may have some left, and it always does if it runs on the suspect's host.
	 */
	private void checkPort(MemberUri suspect) {
		Suspicion suspicion = this.table.suspicionOf(suspect);
		if (suspicion != null && suspicion.refused().isEmpty()
				&& suspicion.suspectingMembers().stream().noneMatch(this::isOnLocalHost) && !isBeingProbed(suspect)) {
			this.startProbe.accept(suspect);
		}
	}

	/**
	 * Returns whether a failure detection probe of the member is in flight. Other pings,
	 * such as those that validate an address, cannot report a refusal.
	 */
	private boolean isBeingProbed(MemberUri member) {
		return this.probes.pendingFor(member).stream().anyMatch((probe) -> probe.reason().suspectsOnFailure());
	}

	private boolean isOnLocalHost(MemberUri member) {
		return shareHost(member, this.table.selfUri());
	}

}
