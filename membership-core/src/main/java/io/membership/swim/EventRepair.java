package io.membership.swim;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;

import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import org.jspecify.annotations.Nullable;

/**
 * Finds who missed a published event. While this node keeps any, it tells some members
 * which ones, often at first and then now and then, and who lacks one asks for it.
 * Without events nobody says anything.
 */
final class EventRepair extends Part {

	/** How often the last event is told of in each gossip period, and to how many. */
	private static final int EAGER_ROUNDS = 8;

	private static final int EAGER_RECIPIENTS = 4;

	/** How long they are at most. */
	private static final int BYTES_OF_ID = 9;

	private static final int BYTES_OF_AGE = 3;

	/** As many as a member reads. */
	private static final int MOST = 128;

	/**
	 * How often an offer is asked for again, and after how many turns it is forgotten.
	 */
	private static final int RETRIES = 3;

	private static final int TURNS = 8;

	/** How many requests go out in a turn. Each is answered with one datagram. */
	private static final int REQUESTS = 16;

	private final EventMemory memory;

	private final EventMail mail;

	private final Clock.Timer next;

	private final Freshness freshness;

	/** What members have that this node lacks. */
	private final Map<MemberUri, Offer> offers = new LinkedHashMap<>(0);

	private final Clock.Timer retry;

	private int rounds;

	EventRepair(Context context, EventMemory memory, EventMail mail, Freshness freshness) {
		super(context);
		this.memory = memory;
		this.mail = mail;
		this.freshness = freshness;
		this.retry = this.clock.timer();
		this.next = this.clock.timer();
	}

	/** Takes in that there is a new event, or somebody who lacks one. */
	void wake() {
		if (!isEager() || !this.next.isWaiting()) {
			this.next.in(options().gossipPeriod(), this::round);
		}
		this.rounds = 0;
	}

	private boolean isEager() {
		return this.rounds < EAGER_ROUNDS;
	}

	private void round() {
		this.memory.expire();
		try {
			tell(isEager() ? EAGER_RECIPIENTS : 1);
		}
		finally {
			this.rounds++;
			if (!this.memory.isEmpty()) {
				MembershipOptions current = options();
				Duration longer = Durations.longer(current.gossipPeriod(), current.protocolPeriod());
				this.next.in(isEager() ? current.gossipPeriod() : longer, this::round);
			}
		}
	}

	private void tell(int count) {
		if (this.memory.size() == 0) {
			return;
		}
		List<MemberUri> unknown = new ArrayList<>();
		List<MemberUri> recipients = this.mail.draw(count, unknown::add);
		// The reference passes on no abilities; the answer tells them for the next round
		unknown.stream().limit(count).forEach(this.freshness::challenge);
		int room = this.mail.room(recipients, new Message.RecentlyPublished(this.table.selfUri(), List.of(), List.of()),
				BYTES_OF_ID + BYTES_OF_AGE);
		int most = Math.min(room, MOST);
		List<Long> recent = this.memory.recent(skipped(most), most);
		this.mail.sendToEach(recipients, (self) -> new Message.RecentlyPublished(self, recent, List.of()));
	}

	/** Where not all fit, every other datagram is about older ones. */
	private int skipped(int most) {
		boolean older = this.memory.size() > most && this.environment.random().nextBoolean();
		return older ? this.environment.random().nextInt(this.memory.size()) : 0;
	}

	/**
	 * Asks a member for what this node missed. That an event is older than this node
	 * counts from anybody: a newcomer knows few members.
	 */
	void compare(Message.RecentlyPublished message) {
		MemberUri sender = message.sender();
		if (sender == null) {
			return;
		}
		boolean member = this.table.get(sender) != null;
		List<Long> recent = message.recent();
		for (int i = 0; i + 1 < recent.size(); i += 2) {
			long age = this.memory.age(recent.get(i + 1));
			if (recent.get(i + 1) >= 0 && this.memory.offered(recent.get(i), age) && member
					&& this.freshness.judge(sender, age, this.memory.uptime() - age) != Freshness.Verdict.STALE) {
				want(sender, recent.get(i));
			}
		}
		ask(sender);
	}

	/** Notes that a member has an event, for which it is asked soon. */
	void want(MemberUri member, long id) {
		Offer offer = this.offers.computeIfAbsent(member, (key) -> new Offer());
		offer.turns = 0;
		if (offer.ids.size() < MOST) {
			offer.ids.add(id);
		}
		if (this.offers.size() > REQUESTS) {
			this.offers.remove(this.offers.keySet().iterator().next());
		}
		if (!this.retry.isWaiting()) {
			this.retry.in(this.freshness.patience(), this::askAgain);
		}
	}

	/**
	 * Takes in that a member sent an event: whatever comes of it, once is enough.
	 * @return whether it was asked for that
	 */
	boolean got(MemberUri member, long id) {
		Offer offer = this.offers.get(member);
		return offer != null && offer.ids.remove(id);
	}

	/** Asks a member now for what is wanted of it. */
	void ask(@Nullable MemberUri member) {
		Offer offer = this.offers.get(member);
		if (member != null && offer != null && isOpen(offer)) {
			request(member, offer, 1);
		}
	}

	private boolean isOpen(Offer offer) {
		offer.ids.removeIf(this.memory::isKnown);
		return !offer.ids.isEmpty() && offer.turns < TURNS;
	}

	/** The request or its answer was lost, or one datagram did not hold everything. */
	private void askAgain() {
		this.offers.values().removeIf((offer) -> !isOpen(offer));
		this.offers.forEach((member, offer) -> {
			offer.turns++;
			if (offer.turns <= RETRIES) {
				request(member, offer, REQUESTS / this.offers.size());
			}
		});
		if (!this.offers.isEmpty()) {
			this.retry.in(this.freshness.patience(), this::askAgain);
		}
	}

	/**
	 * Divides the ids among some requests in random order: others who have the same
	 * events answer with different ones.
	 */
	private void request(MemberUri member, Offer offer, int requests) {
		if (this.freshness.isAwaited(member)) {
			this.freshness.challenge(member);
			return;
		}
		List<Long> missed = List.copyOf(offer.ids);
		int room = this.mail.room(List.of(member),
				new Message.MissedPublished(this.table.selfUri(), List.of(), List.of()), BYTES_OF_ID);
		int each = Math.min(room, (missed.size() + requests - 1) / requests);
		Sample<Long> shuffled = new Sample<>(this.environment.random(), missed.size(), missed::get);
		for (int i = 0; i < requests && shuffled.hasNext(); i++) {
			List<Long> asked = new ArrayList<>();
			while (shuffled.hasNext() && asked.size() < each) {
				asked.add(shuffled.next());
			}
			this.mail.sendToEach(List.of(member), (self) -> new Message.MissedPublished(self, asked, List.of()));
		}
	}

	/**
	 * Answers with one datagram. Anybody can ask in the name of a member, but only who
	 * heard of an event knows its id.
	 */
	void answer(Message.MissedPublished message) {
		MemberUri sender = message.sender();
		if (sender != null && this.table.get(sender) != null) {
			Queue<Long> missed = new ArrayDeque<>(message.missed());
			int sent = this.mail.send(List.of(sender), missed);
			if (sent > 0) {
				this.environment.observer().eventsRepaired(sent);
				wake();
			}
		}
	}

	void stop() {
		this.next.cancel();
		this.retry.cancel();
		this.offers.clear();
	}

	/** The events that are wanted of one member. */
	private static final class Offer {

		private final Set<Long> ids = new LinkedHashSet<>();

		private int turns;

	}

}
