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
import io.membership.swim.state.CapabilityNegotiator;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.PauseAwareClock;
import io.membership.swim.state.Scheduler;
import io.membership.swim.state.Suspicion;

/**
 * Detects the failure of several members on one host, which often stop together.
 * <p>
 * Fast crash detection depends on <em>refusals</em>: the ICMP port unreachable errors
 * that a host sends for packets to a closed port. Linux rate-limits these errors. Each
 * remote host gets a burst of six and then one per second, across all ports. Senders on
 * the same host are not limited.
 * <p>
 * When a member fails, this class therefore probes the other members on its host at once,
 * before other traffic exhausts the rate limit. It also probes suspects on this node's
 * own host. If the rate limit suppresses the refusal for a crashed member, that member is
 * declared dead after the normal suspect timeout.
 */
public final class HostFailureDetector {

	/**
	 * The maximum number of concurrent probes that this class starts. It is slightly
	 * above the burst of six ICMP errors that a host allows. More probes would be
	 * wasteful, because each probe of a running member occupies a socket for one second.
	 */
	public static final int MAX_REFUSAL_PROBES = 8;

	private final Scheduler scheduler;

	private final Supplier<MembershipOptions> options;

	private final PauseAwareClock clock;

	private final MemberTable table;

	private final CapabilityNegotiator capabilities;

	private final InflightProbes probes;

	private final Consumer<MemberUri> startProbe;

	/**
	 * The hosts that have recently sent a refusal (ICMP port unreachable) to any member,
	 * with the time of the last report.
	 */
	private final Map<String, Long> refusingHosts = new BoundedMap<>(MAX_REFUSAL_PROBES);

	public HostFailureDetector(Scheduler scheduler, Supplier<MembershipOptions> options, PauseAwareClock clock,
			MemberTable table, CapabilityNegotiator capabilities, InflightProbes probes,
			Consumer<MemberUri> startProbe) {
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
	 * Probes the other members on the host of a member that appears to have failed. The
	 * probes start at once, before indirect probes and gossip exhaust that host's ICMP
	 * rate limit.
	 * <p>
	 * A host with many members is skipped if the failed member merely did not answer. The
	 * host may be overloaded, and each further suspicion would add to its load.
	 * @param wasRefused whether the failed member's port was found closed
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
	 * Handles another member's confirmation of a suspicion. If no member has found the
	 * suspect's port closed yet, this node may check the port itself. It does so only if
	 * it is likely to get an ICMP error that the other members could not get.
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
	 * Returns whether the suspect's host has recently sent refusals, so that its ICMP
	 * rate limit may have suppressed the refusal for this suspect.
	 * <p>
	 * The result is {@code false} if the suspect uses lifelines (idle TCP connections for
	 * crash detection). The members whose lifelines broke have then already asked members
	 * on other hosts to check the port.
	 */
	private boolean needsMoreRefusals(MemberUri suspect) {
		Long nanos = this.refusingHosts.get(suspect.host());
		return nanos != null && !this.capabilities.isSupportedBy(suspect, Capability.LIFELINES)
				&& this.scheduler.nanoTime() - nanos < this.options.get().suspectTimeout().toNanos();
	}

	/**
	 * Returns whether this node is among the first few candidates after the suspect in
	 * the hash order of the {@code MemberRing}. Only those candidates probe the suspect,
	 * because probes from all members would overload a slow host.
	 */
	private boolean isAmongNearest(MemberUri suspect, Predicate<MemberUri> candidates) {
		return this.table.ring()
			.walkFrom(suspect, 1)
			.filter(candidates)
			.limit(MAX_REFUSAL_PROBES)
			.anyMatch(this.table::isSelf);
	}

	/**
	 * Checks whether a suspect's port is closed. The suspect's host may have exhausted
	 * its ICMP rate limit for the suspecting members, but not for this node. No limit
	 * applies if this node runs on the suspect's host.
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
