package io.membership.swim;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import io.membership.Evidence;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.message.Rumor;

/**
 * The order in which members are probed: round by round, each round a new random order of
 * all that have not left, this node included and the dead included, because that is how a
 * healed partition is noticed (SWIM §4.3, reference: {@code _protocol_round_list}).
 * <p>
 * So it is by chance who is probed by many in one period, and who by nobody. With any
 * extension a round only says whether it is the turn of one of the living or of the dead,
 * and of the living each has one prober in each period, see {@link Ring}. That takes
 * clocks that differ by less than a period; where they differ by more, it is by chance
 * again.
 * <p>
 * Where the dead are forgotten at last, many of them do not keep this node from probing
 * the living before that: no more than every fifth probe is of a dead member.
 */
final class ProbeSchedule {

	/** How many probes there are for each one of a dead member. */
	private static final int PROBES_PER_DEAD = 5;

	/** After so many periods the dead that never answered are probed no more seldom. */
	private static final int FADING_PERIODS = 120;

	private final Scheduler scheduler;

	private final AddressResolver resolver;

	private final Supplier<MembershipOptions> options;

	private final MemberTable table;

	private final AddressValidation addresses;

	/** Who is in this round; those from {@link #taken} on still wait for their turn. */
	private List<MemberUri> round = List.of();

	private int taken;

	/** Dead members whose turn came too early. */
	private final Queue<MemberUri> postponed = new ArrayDeque<>(0);

	private int sinceDead = PROBES_PER_DEAD;

	ProbeSchedule(Scheduler scheduler, AddressResolver resolver, Supplier<MembershipOptions> options, MemberTable table,
			AddressValidation addresses) {
		this.scheduler = scheduler;
		this.resolver = resolver;
		this.options = options;
		this.table = table;
		this.addresses = addresses;
	}

	/** Returns whom to probe next, or {@code null} if there is nobody. */
	@Nullable MemberUri next() {
		Rumor next = this.table.get(nextOfAll());
		if (next == null) {
			return null;
		}
		boolean isCommon = !isDead(next) && !this.table.isReference();
		return isCommon ? this.table.ring().targetOf(this.table.selfUri(), period()) : next.uri();
	}

	/** Begins another round with the next probe. */
	void endRound() {
		this.taken = this.round.size();
	}

	/** Returns the number of the current period, by a clock that all have. */
	private long period() {
		return this.scheduler.nowMicros() / (this.options.get().protocolPeriod().toNanos() / 1000);
	}

	private @Nullable MemberUri nextOfAll() {
		this.sinceDead++;
		MemberUri next = nextOfPostponed();
		if (next == null) {
			next = nextOfRound();
		}
		if (next == null) {
			beginRound();
			next = nextOfRound();
		}
		return next;
	}

	/** The dead have a round of their own, which goes on over many of the others. */
	private void beginRound() {
		boolean withDead = this.postponed.isEmpty();
		this.round = new ArrayList<>(this.table.size());
		this.taken = 0;
		this.table.forEach((known) -> {
			if (isProbed(known) && (withDead || !isDead(known))) {
				this.round.add(known.uri());
			}
		});
	}

	private @Nullable MemberUri nextOfPostponed() {
		if (!areDeadBounded()) {
			this.postponed.clear();
		}
		while (isDeadDue() && !this.postponed.isEmpty()) {
			MemberUri next = this.postponed.remove();
			Rumor known = this.table.get(next);
			if (known != null && isDead(known)) {
				this.sinceDead = 0;
				return next;
			}
		}
		return null;
	}

	private @Nullable MemberUri nextOfRound() {
		while (this.taken < this.round.size()) {
			// Fisher and Yates
			Collections.swap(this.round, this.taken, this.scheduler.random().nextInt(this.taken, this.round.size()));
			MemberUri next = this.round.get(this.taken++);
			Rumor known = this.table.get(next);
			if (known != null && (isProbed(known) || this.table.isReference()) && !isPostponed(known)) {
				return next;
			}
		}
		return null;
	}

	private boolean isPostponed(Rumor known) {
		if (!isDead(known)) {
			return false;
		}
		if (isSpared(known.uri())) {
			return true;
		}
		if (isDeadDue()) {
			this.sinceDead = 0;
			return false;
		}
		this.postponed.add(known.uri());
		return true;
	}

	/**
	 * Who died without ever having answered may never have been there. It has its turn
	 * the less often the longer that is ago, down to one round in sixty: it may also be
	 * all that is left of the mesh. The same applies to a member whose probes would
	 * {@linkplain #wastesRefusals waste refusals}.
	 */
	private boolean isSpared(MemberUri dead) {
		Long since = this.table.gone().since(dead);
		double period = this.options.get().protocolPeriod().toNanos();
		return since != null && (!this.addresses.isValid(dead) || wastesRefusals(dead))
				&& this.scheduler.random().nextDouble()
						* Math.min((this.scheduler.nanoTime() - since) / period, FADING_PERIODS) > 2;
	}

	/**
	 * Returns whether a dead member's port was found closed on another host that still
	 * runs members. Each probe of that port uses up one of the few refusals that the host
	 * sends, and the next crash there would be detected late for lack of one.
	 */
	private boolean wastesRefusals(MemberUri dead) {
		Evidence evidence = this.table.notes(dead).evidence();
		return evidence != null && !evidence.refused().isEmpty()
				&& !this.resolver.isSameHost(dead, this.table.selfUri())
				&& this.table.all().anyMatch((other) -> other.isAlive() && this.resolver.isSameHost(other.uri(), dead));
	}

	private boolean isDeadDue() {
		return this.sinceDead >= PROBES_PER_DEAD || !areDeadBounded();
	}

	/** Who has nobody else to probe loses nothing by looking for the dead. */
	private boolean areDeadBounded() {
		return this.options.get().uses(MembershipExtension.FORGETTING) && this.table.hasCompany();
	}

	private static boolean isProbed(Rumor known) {
		return known.status() != MemberStatus.LEFT;
	}

	/** Whether a member of the round is not expected to answer. */
	private static boolean isDead(Rumor known) {
		return known.status() == MemberStatus.DEAD || known.status() == MemberStatus.NON_DECRYPTABLE;
	}

}
