package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.message.Message.Ability;
import io.membership.message.Rumor;
import io.membership.support.Latest;
import io.membership.support.Sample;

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
final class Neighbours {

	/**
	 * The maximum number of concurrent refusal probes, slightly above a host's ICMP
	 * burst. Each probe of a running member occupies a socket for one second.
	 */
	static final int MOST_KNOCKS = 8;

	private final Scheduler scheduler;

	private final Supplier<MembershipOptions> options;

	private final Clock clock;

	private final MemberTable table;

	private final Abilities abilities;

	private final Probes probes;

	private final Consumer<MemberUri> startProbe;

	/** The time of the last reported refusal for each recently refusing host. */
	private final Map<String, Long> refusingHosts = new Latest<>(MOST_KNOCKS);

	Neighbours(Scheduler scheduler, Supplier<MembershipOptions> options, Clock clock, MemberTable table,
			Abilities abilities, Probes probes, Consumer<MemberUri> startProbe) {
		this.scheduler = scheduler;
		this.options = options;
		this.clock = clock;
		this.table = table;
		this.abilities = abilities;
		this.probes = probes;
		this.startProbe = startProbe;
	}

	static boolean are(MemberUri one, MemberUri other) {
		return one.host().equals(other.host());
	}

	/**
	 * Probes the other members on the host of a member that appears to have failed,
	 * before indirect probes and gossip use up that host's refusals. Without a refusal, a
	 * host with many members is skipped: it may be overloaded, and each suspicion would
	 * add load.
	 */
	void lost(MemberUri member, boolean wasRefused) {
		Rumor failed = this.table.get(member);
		if (failed == null || !failed.isAlive() || isHere(member)
				|| !this.options.get().uses(MembershipExtension.REFUSAL_PROBE)) {
			return;
		}
		List<Rumor> neighbours = this.table.all()
			.filter((known) -> known.isAlive() && are(known.uri(), member) && !isBeingProbed(known.uri()))
			.toList();
		if (!wasRefused && neighbours.size() > MOST_KNOCKS) {
			return;
		}
		Sample<Rumor> some = new Sample<>(this.scheduler.random(), neighbours.size(), neighbours::get);
		while (some.hasNext() && this.probes.count(Probe.Reason.NEIGHBOUR) < MOST_KNOCKS) {
			this.startProbe.accept(some.next().uri());
		}
	}

	/**
	 * Handles a new confirmation of a suspicion. Checks the suspect's port if no member
	 * has reported a refusal yet and this node is likely to get one.
	 */
	void accused(Suspicion suspicion) {
		if (!this.options.get().uses(MembershipExtension.REFUSAL_PROBE)) {
			return;
		}
		MemberUri suspect = suspicion.suspect();
		if (!suspicion.refused().isEmpty()) {
			this.refusingHosts.put(suspect.host(), this.scheduler.nanoTime());
		}
		else if (isHere(suspect) ? isAmongNearest(suspect, this::isHere)
				: needsMoreRefusals(suspect) && isAmongNearest(suspect, (any) -> true)) {
			this.clock.after(Duration.ZERO, () -> checkPort(suspect));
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
		return nanos != null && !this.abilities.can(suspect, Ability.LIFELINES)
				&& this.scheduler.nanoTime() - nanos < this.options.get().suspectTimeout().toNanos();
	}

	/**
	 * Returns whether this node is one of the few candidates that follow the suspect on
	 * the ring. Probes from all members would overload a slow host.
	 */
	private boolean isAmongNearest(MemberUri suspect, Predicate<MemberUri> candidates) {
		return this.table.ring().from(suspect, 1).filter(candidates).limit(MOST_KNOCKS).anyMatch(this.table::isSelf);
	}

	/**
	 * Probes a suspect because the suspecting members may have used up their refusals.
	 * This node may have some left, and it always does if it runs on the suspect's host.
	 */
	private void checkPort(MemberUri suspect) {
		Suspicion suspicion = this.table.suspicionOf(suspect);
		if (suspicion != null && suspicion.refused().isEmpty() && suspicion.accusers().stream().noneMatch(this::isHere)
				&& !isBeingProbed(suspect)) {
			this.startProbe.accept(suspect);
		}
	}

	/**
	 * Returns whether a failure detection probe of the member is in flight. Other pings,
	 * such as those that validate an address, cannot report a refusal.
	 */
	private boolean isBeingProbed(MemberUri member) {
		return this.probes.of(member).stream().anyMatch((probe) -> probe.reason().accuses());
	}

	private boolean isHere(MemberUri member) {
		return are(member, this.table.selfUri());
	}

}
