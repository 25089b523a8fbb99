package io.membership.swim.probe;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.function.Supplier;

import io.membership.Evidence;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.message.Rumor;
import io.membership.swim.gossip.AddressValidation;
import io.membership.swim.state.AddressResolver;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * Selects the member to probe in each protocol period. Each round is a new random order
 * of all members that have not left (SWIM §4.3, {@code _protocol_round_list} in
 * Tarantool). It includes this node, and also dead members, because probing them detects
 * a healed network partition.
 * <p>
 * With a random order, some members get many probes in a period and others get none. With
 * any extension enabled, the round therefore only decides whether a live or a dead member
 * is probed. The {@code MemberRing} then assigns each live member exactly one prober per
 * period. This requires clocks that differ by less than a period. Otherwise the
 * assignment is effectively random again.
 * <p>
 * If dead members are reaped, at most every fifth probe goes to a dead member, so that a
 * large number of them does not delay failure detection.
 */
public final class ProbeSchedule {

	/** At most one in this many probes goes to a dead member. */
	private static final int PROBES_PER_DEAD = 5;

	/**
	 * The number of periods after which the backoff for probing a dead member stops
	 * growing.
	 */
	private static final int MAX_BACKOFF_PERIODS = 120;

	private final Scheduler scheduler;

	private final AddressResolver resolver;

	private final Supplier<MembershipOptions> options;

	private final MemberTable table;

	private final AddressValidation addresses;

	/**
	 * The members of the current round. Those from index {@link #position} on have not
	 * been probed yet.
	 */
	private List<MemberUri> round = List.of();

	private int position;

	/** Dead members whose probe was postponed by the rate limit. */
	private final Queue<MemberUri> postponed = new ArrayDeque<>(0);

	private int probesSinceDead = PROBES_PER_DEAD;

	public ProbeSchedule(Scheduler scheduler, AddressResolver resolver, Supplier<MembershipOptions> options,
			MemberTable table, AddressValidation addresses) {
		this.scheduler = scheduler;
		this.resolver = resolver;
		this.options = options;
		this.table = table;
		this.addresses = addresses;
	}

	/** Returns the next member to probe, or {@code null} if there is none. */
	@Nullable MemberUri next() {
		Rumor next = this.table.get(nextCandidate());
		if (next == null) {
			return null;
		}
		boolean usesRing = !isDead(next) && !this.table.isTarantoolMode();
		return usesRing ? this.table.ring().targetOf(this.table.selfUri(), periodNumber()) : next.uri();
	}

	/** Ends the current round, so that the next probe starts a new one. */
	void endRound() {
		this.position = this.round.size();
	}

	/**
	 * Returns the number of the current period. It is based on the wall clock, so that
	 * all members agree on it.
	 */
	private long periodNumber() {
		return this.scheduler.nowMicros() / (this.options.get().protocolPeriod().toNanos() / 1000);
	}

	private @Nullable MemberUri nextCandidate() {
		this.probesSinceDead++;
		MemberUri next = nextPostponed();
		if (next == null) {
			next = nextInRound();
		}
		if (next == null) {
			startRound();
			next = nextInRound();
		}
		return next;
	}

	/**
	 * Starts a round. Dead members are included only when all postponed ones have been
	 * probed, so one pass over the dead members can span many rounds.
	 */
	private void startRound() {
		boolean withDead = this.postponed.isEmpty();
		this.round = new ArrayList<>(this.table.size());
		this.position = 0;
		this.table.forEach((known) -> {
			if (isProbed(known) && (withDead || !isDead(known))) {
				this.round.add(known.uri());
			}
		});
	}

	private @Nullable MemberUri nextPostponed() {
		if (!areDeadProbesLimited()) {
			this.postponed.clear();
		}
		while (isDeadProbeDue() && !this.postponed.isEmpty()) {
			MemberUri next = this.postponed.remove();
			Rumor known = this.table.get(next);
			if (known != null && isDead(known)) {
				this.probesSinceDead = 0;
				return next;
			}
		}
		return null;
	}

	private @Nullable MemberUri nextInRound() {
		while (this.position < this.round.size()) {
			// One step of a Fisher-Yates shuffle
			Collections.swap(this.round, this.position,
					this.scheduler.random().nextInt(this.position, this.round.size()));
			MemberUri next = this.round.get(this.position++);
			Rumor known = this.table.get(next);
			if (known != null && (isProbed(known) || this.table.isTarantoolMode()) && !skipOrPostpone(known)) {
				return next;
			}
		}
		return null;
	}

	private boolean skipOrPostpone(Rumor known) {
		if (!isDead(known)) {
			return false;
		}
		if (shouldSkip(known.uri())) {
			return true;
		}
		if (isDeadProbeDue()) {
			this.probesSinceDead = 0;
			return false;
		}
		this.postponed.add(known.uri());
		return true;
	}

	/**
	 * Randomly decides whether to skip a dead member in this round. This applies to a
	 * member that never answered, because it may never have existed, and to a member
	 * whose probes would {@linkplain #wastesRefusals waste refusals}. The longer it has
	 * been dead, the less often it is probed, down to one round in sixty. Probing never
	 * stops, because the member may be the only remaining link to the cluster.
	 */
	private boolean shouldSkip(MemberUri dead) {
		Long since = this.table.departed().departedAtNanos(dead);
		double periodNanos = this.options.get().protocolPeriod().toNanos();
		return since != null && (!this.addresses.isValid(dead) || wastesRefusals(dead))
				&& this.scheduler.random().nextDouble()
						* Math.min((this.scheduler.nanoTime() - since) / periodNanos, MAX_BACKOFF_PERIODS) > 2;
	}

	/**
	 * Returns whether a dead member's port was found closed on another host that still
	 * runs members. Each probe of that port uses up one of the host's rate-limited
	 * refusals (ICMP port unreachable), which could delay the detection of the next crash
	 * there.
	 */
	private boolean wastesRefusals(MemberUri dead) {
		Evidence evidence = this.table.flags(dead).evidence();
		return evidence != null && !evidence.refused().isEmpty()
				&& !this.resolver.isSameHost(dead, this.table.selfUri())
				&& this.table.all().anyMatch((other) -> other.isAlive() && this.resolver.isSameHost(other.uri(), dead));
	}

	private boolean isDeadProbeDue() {
		return this.probesSinceDead >= PROBES_PER_DEAD || !areDeadProbesLimited();
	}

	/**
	 * Returns whether probes of dead members are rate-limited. A node that is alone needs
	 * no limit, because it has no other member to probe.
	 */
	private boolean areDeadProbesLimited() {
		return this.options.get().uses(MembershipExtension.FORGETTING) && this.table.hasAlivePeer();
	}

	private static boolean isProbed(Rumor known) {
		return known.status() != MemberStatus.LEFT;
	}

	/**
	 * Returns whether the member is dead or non-decryptable, and so is not expected to
	 * answer.
	 */
	private static boolean isDead(Rumor known) {
		return known.status() == MemberStatus.DEAD || known.status() == MemberStatus.NON_DECRYPTABLE;
	}

}
