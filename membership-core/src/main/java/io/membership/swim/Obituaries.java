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
 * Floods the cluster with crash reports (DEAD rumors with witnesses) before they are
 * gossiped. Speed matters, because applications are waiting for the failover, one host
 * failure can end many members, and a crashed member needs no time to refute.
 * <p>
 * Each node forwards a report once to its successor on the {@link Ring}, which guarantees
 * coverage, and to two random members, which keeps the paths short. Random forwarding
 * alone would need several times as many packets. When no more reports arrive, normal
 * gossip repairs any losses.
 */
final class Obituaries {

	/**
	 * The maximum number of deaths in one broadcast. Further deaths are only gossiped.
	 */
	private static final int MOST = 512;

	/**
	 * The number of deaths that each node gossips after the broadcast. Across the
	 * cluster, each death is then gossiped by a few nodes.
	 */
	private static final int SHARE = 4;

	private static final int ROUNDS_PER_GOSSIP_PERIOD = 8;

	private final Scheduler scheduler;

	private final Supplier<MembershipOptions> options;

	private final LocalHealth health;

	private final MemberTable table;

	private final Abilities abilities;

	private final Dissemination dissemination;

	private final ArrayList<Rumor> deaths = new ArrayList<>(0);

	/** The incarnations of the reported deaths that this node has not verified yet. */
	private final Map<MemberUri, Long> unverified = new HashMap<>(0);

	/**
	 * The number of deaths sent to each recipient. A recipient that replaces a dead
	 * recipient is sent all deaths.
	 */
	private final Map<MemberUri, Integer> readers = new LinkedHashMap<>(0);

	private final Clock.Timer nextRound;

	private final Clock.Timer finishTimer;

	Obituaries(Scheduler scheduler, Supplier<MembershipOptions> options, Clock clock, LocalHealth health,
			MemberTable table, Abilities abilities, Dissemination dissemination) {
		this.scheduler = scheduler;
		this.options = options;
		this.health = health;
		this.table = table;
		this.abilities = abilities;
		this.dissemination = dissemination;
		this.nextRound = clock.timer();
		this.finishTimer = clock.deadline();
	}

	/**
	 * Returns whether a rumor reports a death with witnesses that received a refusal
	 * (ICMP port unreachable).
	 */
	static boolean isOne(Rumor rumor) {
		return rumor.status() == MemberStatus.DEAD && !rumor.supplement().refused().isEmpty();
	}

	/**
	 * Adds a rumor to the broadcast if it is a crash report, and returns whether the
	 * broadcast handles it. The rumor is handed to gossip afterwards.
	 */
	boolean take(Rumor rumor) {
		return this.unverified.remove(rumor.uri(), rumor.incarnation()) || add(rumor);
	}

	/**
	 * Broadcasts a death before this node has verified it. The death is not broadcast
	 * again after verification, and is gossiped only if it has been verified by the end
	 * of the broadcast.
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
			this.finishTimer.cancel();
			this.nextRound.in(Duration.ofNanos(areOut() ? periodNanos() / ROUNDS_PER_GOSSIP_PERIOD : 0), this::round);
		}
		this.deaths.add(rumor.withoutPayload());
		return true;
	}

	private long periodNanos() {
		return Durations.shorter(this.options.get().gossipPeriod(), this.options.get().protocolPeriod()).toNanos();
	}

	/** Returns whether a broadcast is in progress, so that more deaths may follow. */
	boolean areOut() {
		return !this.deaths.isEmpty();
	}

	/**
	 * Sends the new deaths to the recipients, and schedules the handover to gossip.
	 * Gossip sends many more packets than the broadcast. It therefore starts later in a
	 * large cluster, so that it does not delay the last hops of the broadcast and their
	 * verification.
	 */
	private void round() {
		long periods = Math.max(this.deaths.size(), Math.round(Math.log10(this.table.alive() + 1.0)));
		Duration quiet = Duration.ofNanos(periodNanos() * periods);
		this.finishTimer.in(this.health.stretch(Durations.shorter(quiet, this.options.get().protocolPeriod())),
				this::end);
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

	/**
	 * Ends the broadcast and hands a sample of the deaths to gossip. All deaths are
	 * handed over if a recipient lacks {@link Ability#LIFELINES}, because such a member
	 * does not forward the broadcast.
	 */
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

	/**
	 * Returns whether a death should still be sent. The member may have refuted it or
	 * been removed, or the state may be stale after a long pause of this node.
	 */
	private boolean isCurrent(Rumor death) {
		Rumor known = this.table.opinionOf(death.uri());
		return known != null && (known.isGone() || this.unverified.containsKey(death.uri())) && !known.isNewsTo(death)
				&& this.table.isTold(death.uri());
	}

}
