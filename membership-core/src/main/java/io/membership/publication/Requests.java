package io.membership.publication;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.support.Latest;
import io.membership.support.RateLimit;
import io.membership.support.Sample;
import io.membership.swim.Clock;
import io.membership.swim.Underlay;

/**
 * Requests missed events from the members that offered them. The first request lists many
 * events. Each retry lists a single event, because an older release responds with one
 * packet, which may exceed the path MTU.
 * <p>
 * Retries back off for each member and event (see {@link Attempts}). They also share a
 * retry budget that successful retries refill, so many undeliverable events cause little
 * more traffic than a few.
 */
final class Requests {

	/** The maximum encoded size of an event id. */
	static final int BYTES_OF_ID = 9;

	private static final int MOST_MEMBERS = 16;

	private static final int RETRIES_PER_TURN = 16;

	/**
	 * The number of attempts that are not charged to the budget: the first request and
	 * the first retry.
	 */
	private static final int FREE_ATTEMPTS = 2;

	/** The retry budget: two retries per second, in bursts of up to 64. */
	private static final RateLimit BUDGET = new RateLimit(Duration.ofMillis(500).toNanos(),
			Duration.ofSeconds(32).toNanos());

	/** The number of retries that one successful retry adds to the budget. */
	private static final int REFUND = 8;

	/** How long this node keeps requesting an event after the member last offered it. */
	private static final Duration PERSISTENCE = Duration.ofSeconds(15);

	private final Underlay cluster;

	private final Novelty novelty;

	private final Packets packets;

	private final PathCheck pathCheck;

	private final Clock.Timer nextTurn;

	private final Map<MemberUri, Map<Long, Wanted>> wanted = new Latest<>(MOST_MEMBERS);

	private long usedBudget;

	Requests(Underlay cluster, Novelty novelty, Packets packets, PathCheck pathCheck) {
		this.cluster = cluster;
		this.novelty = novelty;
		this.packets = packets;
		this.pathCheck = pathCheck;
		this.nextTurn = cluster.clock().timer();
		this.usedBudget = now();
	}

	/**
	 * Records that a member has a missing event. A repeated offer does not reset the
	 * backoff.
	 */
	void want(MemberUri member, long id) {
		Map<Long, Wanted> events = this.wanted.computeIfAbsent(member, (key) -> new LinkedHashMap<>());
		if (events.size() < Archive.MOST || events.containsKey(id)) {
			Wanted event = events.computeIfAbsent(id, (key) -> new Wanted(member, id));
			event.offeredNanos = now();
			this.pathCheck.offered(member, event.attempts);
		}
		scheduleTurn();
	}

	/**
	 * Records that a member sent an event, and returns whether a request to that member
	 * was pending.
	 */
	boolean received(MemberUri member, long id) {
		Map<Long, Wanted> events = this.wanted.get(member);
		Wanted event = (events != null) ? events.remove(id) : null;
		if (event != null && event.attempts.count() > 1) {
			this.usedBudget -= REFUND * BUDGET.pauseNanos();
		}
		return event != null;
	}

	/** Sends the first request for the missing events that a member has offered. */
	void ask(MemberUri member) {
		List<Wanted> events = this.wanted.getOrDefault(member, Map.of())
			.values()
			.stream()
			.filter((event) -> !event.isRequested && !this.novelty.isKnown(event.id))
			.toList();
		if (events.isEmpty() || awaitsChallenge(member)) {
			return;
		}
		request(member, shuffled(events, this.packets.roomFor(List.of(member), this::missed, BYTES_OF_ID)));
	}

	private void scheduleTurn() {
		if (!this.wanted.isEmpty() && !this.nextTurn.isWaiting()) {
			this.nextTurn.in(this.cluster.freshness().patience(), this::turn);
		}
	}

	/**
	 * Retries the events with the fewest attempts first. The event with the most attempts
	 * is exempt from the budget, so that {@link PathCheck} reaches a result at both ends.
	 */
	private void turn() {
		long now = now();
		List<Wanted> open = open(now);
		Wanted longest = open.stream().max(Wanted.BY_ATTEMPTS).orElse(null);
		if (longest != null) {
			// Refresh the entry, because offers from other members would soon evict it in
			// a large cluster
			this.wanted.put(longest.member, this.wanted.getOrDefault(longest.member, new LinkedHashMap<>()));
		}
		List<Wanted> due = shuffled(open.stream().filter((event) -> event.attempts.isRequestDue(now)).toList(),
				open.size());
		due.sort(Wanted.BY_ATTEMPTS);
		int retries = 0;
		for (Wanted event : due) {
			if (event.equals(longest) || (retries < RETRIES_PER_TURN && withdraw(event, now))) {
				retries++;
				retry(event);
			}
		}
		scheduleTurn();
	}

	/**
	 * Removes the events that have arrived or are no longer offered, and returns the
	 * remaining events.
	 */
	private List<Wanted> open(long now) {
		List<Wanted> open = new ArrayList<>();
		for (Map<Long, Wanted> events : this.wanted.values()) {
			events.values()
				.removeIf(
						(event) -> this.novelty.isKnown(event.id) || now - event.offeredNanos > PERSISTENCE.toNanos());
			open.addAll(events.values());
		}
		this.wanted.values().removeIf(Map::isEmpty);
		return open;
	}

	/** Charges a retry to the budget, and returns whether it is allowed. */
	private boolean withdraw(Wanted event, long now) {
		if (event.attempts.count() < FREE_ATTEMPTS) {
			return true;
		}
		if (BUDGET.isUsedUp(this.usedBudget, now)) {
			return false;
		}
		this.usedBudget = BUDGET.use(this.usedBudget, now);
		return true;
	}

	private void retry(Wanted event) {
		if (!event.isRequested && awaitsChallenge(event.member)) {
			event.attempts.add(now(), this.cluster.freshness().patience());
			return;
		}
		request(event.member, List.of(event));
		this.pathCheck.requested(event.member, event.attempts);
	}

	/**
	 * Returns whether a request must wait for a replay challenge, and if so repeats the
	 * challenge. Without a response to it, this node might reject the event. Challenges
	 * from {@link PathCheck} never delay a request.
	 */
	private boolean awaitsChallenge(MemberUri member) {
		boolean isAwaited = this.cluster.freshness().isAwaited(member) && !this.pathCheck.isChecking(member);
		if (isAwaited) {
			this.cluster.freshness().challenge(member);
		}
		return isAwaited;
	}

	private void request(MemberUri member, List<Wanted> events) {
		for (Wanted event : events) {
			event.isRequested = true;
			event.attempts.add(now(), this.cluster.freshness().patience());
		}
		this.cluster.send(List.of(member), missed(events.stream().map((event) -> event.id).toList()));
	}

	/**
	 * Returns events in random order, so that different members are asked for different
	 * events.
	 */
	private List<Wanted> shuffled(List<Wanted> events, int most) {
		Sample<Wanted> sample = new Sample<>(this.cluster.environment().random(), events.size(), events::get);
		return new ArrayList<>(sample.some(most, (event) -> true));
	}

	private Message missed(List<Long> ids) {
		return new Message.MissedPublished(this.cluster.self().uri(), ids, List.of());
	}

	private long now() {
		return this.cluster.environment().nanoTime();
	}

	/** A missing event that this node requests from one member. */
	private static final class Wanted {

		private static final Comparator<Wanted> BY_ATTEMPTS = Comparator
			.comparingInt((event) -> event.attempts.count());

		private final MemberUri member;

		private final long id;

		private final Attempts attempts = new Attempts();

		private long offeredNanos;

		private boolean isRequested;

		Wanted(MemberUri member, long id) {
			this.member = member;
			this.id = id;
		}

	}

}
