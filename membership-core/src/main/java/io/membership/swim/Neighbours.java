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
 * Refusals are scarce, and <em>neighbours</em>, the members of one host, often end
 * together. Linux sends another host six refusals at once and then one a second, for all
 * ports together, and any datagram to a closed port uses one up; only between neighbours
 * there is no limit. So the few are spent well, and neighbours probe each other. A member
 * for which no refusal is left has the normal suspect timeout.
 */
final class Neighbours {

	/** More than a host refuses at once; each takes a socket for a second if it lives. */
	static final int MOST_KNOCKS = 8;

	private final Scheduler scheduler;

	private final Supplier<MembershipOptions> options;

	private final Clock clock;

	private final MemberTable table;

	private final Abilities abilities;

	private final Probes probes;

	private final Consumer<MemberUri> startProbe;

	/** When a refusal was last reported for each of a few hosts. */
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
	 * Takes in that a member seems to be gone. Its neighbours are asked before helpers
	 * and gossip use up the refusals that are left. Mere silence is no reason to go
	 * through many: their host may be overloaded, and each suspicion would add to that.
	 */
	void lost(MemberUri member, boolean wasRefused) {
		Rumor lost = this.table.get(member);
		if (lost == null || !lost.isAlive() || isHere(member)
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

	/** Takes in that a suspect has new accusers. */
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

	/** With lifelines, the suspect's watchers have already asked other hosts. */
	private boolean needsMoreRefusals(MemberUri suspect) {
		Long nanos = this.refusingHosts.get(suspect.host());
		return nanos != null && !this.abilities.can(suspect, Ability.LIFELINES)
				&& this.scheduler.nanoTime() - nanos < this.options.get().suspectTimeout().toNanos();
	}

	/** A few members are enough: all of them would overload a host that is slow. */
	private boolean isAmongNearest(MemberUri suspect, Predicate<MemberUri> candidates) {
		return this.table.ring().from(suspect, 1).filter(candidates).limit(MOST_KNOCKS).anyMatch(this.table::isSelf);
	}

	/**
	 * Probes a suspect whose accusers may have used up their refusals. This node may have
	 * some left, and on the suspect's own host it always has.
	 */
	private void checkPort(MemberUri suspect) {
		Suspicion suspicion = this.table.suspicionOf(suspect);
		if (suspicion != null && suspicion.refused().isEmpty() && suspicion.accusers().stream().noneMatch(this::isHere)
				&& !isBeingProbed(suspect)) {
			this.startProbe.accept(suspect);
		}
	}

	/** Other pings, such as those that validate an address, cannot report a refusal. */
	private boolean isBeingProbed(MemberUri member) {
		return this.probes.of(member).stream().anyMatch((probe) -> probe.reason().accuses());
	}

	private boolean isHere(MemberUri member) {
		return are(member, this.table.selfUri());
	}

}
