package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Message.Ability;
import io.membership.message.Rumor;
import io.membership.support.Durations;
import io.membership.support.Sample;

/**
 * Deaths with witnesses are flooded before they are gossiped: nobody needs time to refute
 * them, callers wait, and a host takes many along. Each goes once to the next member on
 * the {@link Ring}, so that nobody is left out, and to two at random, so that the way is
 * short. To reach all by chance takes several times as many copies. Gossip mends what was
 * lost, when no more deaths come.
 */
final class Obituaries {

	/** Further deaths are only gossiped. */
	private static final int MOST = 512;

	/** How many of them one node gossips: together, all gossip each a few times. */
	private static final int SHARE = 4;

	private static final int ROUNDS_PER_GOSSIP_PERIOD = 8;

	private final Scheduler scheduler;

	private final Supplier<MembershipOptions> options;

	private final LocalHealth health;

	private final MemberTable table;

	private final Abilities abilities;

	private final Dissemination dissemination;

	private final ArrayList<Rumor> deaths = new ArrayList<>(0);

	/** The incarnations of those deaths that this node has not accepted yet. */
	private final Map<MemberUri, Long> unverified = new HashMap<>(0);

	/** How many of them each was told. Who replaces a dead one is told all. */
	private final Map<MemberUri, Integer> readers = new LinkedHashMap<>(0);

	private final Clock.Timer nextRound;

	private final Clock.Timer end;

	Obituaries(Scheduler scheduler, Supplier<MembershipOptions> options, Clock clock, LocalHealth health,
			MemberTable table, Abilities abilities, Dissemination dissemination) {
		this.scheduler = scheduler;
		this.options = options;
		this.health = health;
		this.table = table;
		this.abilities = abilities;
		this.dissemination = dissemination;
		this.nextRound = clock.timer();
		this.end = clock.deadline();
	}

	static boolean isOne(Rumor rumor) {
		return rumor.status() == MemberStatus.DEAD && !rumor.supplement().refused().isEmpty();
	}

	/** Returns whether a rumor is flooded; it is given to gossip afterwards. */
	boolean take(Rumor rumor) {
		return this.unverified.remove(rumor.uri(), rumor.incarnation()) || add(rumor);
	}

	/**
	 * Floods a death before this node has accepted it. It is not flooded again when it is
	 * accepted, and it is gossiped only if it has been accepted by then.
	 */
	void takeUnverified(Rumor rumor) {
		if (!Objects.equals(this.unverified.get(rumor.uri()), rumor.incarnation()) && add(rumor)) {
			this.unverified.put(rumor.uri(), rumor.incarnation());
		}
	}

	private boolean add(Rumor rumor) {
		if (!isOne(rumor) || this.deaths.size() == MOST) {
			return false;
		}
		if (!this.nextRound.isWaiting()) {
			this.end.cancel();
			this.nextRound.in(Duration.ofNanos(areOut() ? periodNanos() / ROUNDS_PER_GOSSIP_PERIOD : 0), this::round);
		}
		this.deaths.add(rumor.withoutPayload());
		return true;
	}

	private long periodNanos() {
		return Durations.shorter(this.options.get().gossipPeriod(), this.options.get().protocolPeriod()).toNanos();
	}

	/** Whether more may be on their way. */
	boolean areOut() {
		return !this.deaths.isEmpty();
	}

	/**
	 * Gossip sends many more packets than the flood. It starts later in a large cluster,
	 * so that it does not delay the flood's last hops and their verification.
	 */
	private void round() {
		long periods = Math.max(this.deaths.size(), Math.round(Math.log10(this.table.alive() + 1.0)));
		Duration quiet = Duration.ofNanos(periodNanos() * periods);
		this.end.in(this.health.stretch(Durations.shorter(quiet, this.options.get().protocolPeriod())), this::end);
		this.readers.keySet().removeIf((reader) -> !reads(reader));
		this.table.ring()
			.from(this.table.selfUri(), 1)
			.filter(this::reads)
			.findFirst()
			.ifPresent((next) -> this.readers.putIfAbsent(next, 0));
		this.dissemination
			.draw(Dissemination.RECIPIENTS - this.readers.size(), true,
					(known) -> reads(known.uri()) && !this.readers.containsKey(known.uri()))
			.forEach((known) -> this.readers.put(known.uri(), 0));
		this.readers.replaceAll(this::tell);
	}

	private boolean reads(MemberUri member) {
		return this.dissemination.isEven() && this.table.isLiving(member) && !this.table.isSelf(member)
				&& !this.unverified.containsKey(member);
	}

	private int tell(MemberUri reader, int told) {
		Dissemination.Load load = this.dissemination.load(reader);
		for (Rumor death : this.deaths.subList(told, this.deaths.size())) {
			Rumor copy = Dissemination.lastCopyOf(death);
			if (isCurrent(death) && !load.parcel().add(copy) && !load.parcel().isEmpty()) {
				this.dissemination.send(load);
				load = this.dissemination.load(reader);
				load.parcel().add(copy);
			}
		}
		if (!load.parcel().isEmpty()) {
			this.dissemination.send(load);
		}
		return this.deaths.size();
	}

	/** A reader without lifelines floods nothing on, so gossip has to do it all. */
	private void end() {
		this.unverified.clear();
		boolean isFlooded = !this.readers.isEmpty()
				&& this.readers.keySet().stream().allMatch((uri) -> this.abilities.can(uri, Ability.LIFELINES));
		new Sample<>(this.scheduler.random(), this.deaths.size(), this.deaths::get)
			.some(isFlooded ? SHARE : MOST, this::isCurrent)
			.forEach((death) -> this.dissemination.enqueue(this.abilities.understood(death)));
		this.deaths.clear();
		this.deaths.trimToSize();
		this.readers.clear();
	}

	/** The member may have refuted or been removed, or this node may have overslept. */
	private boolean isCurrent(Rumor death) {
		Rumor known = this.table.opinionOf(death.uri());
		return known != null && (known.isGone() || this.unverified.containsKey(death.uri())) && !known.isNewsTo(death)
				&& this.table.isTold(death.uri());
	}

}
