package io.membership.swim;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import io.membership.DropReason;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.Message.Ability;
import io.membership.message.Rumor;
import io.membership.message.ViewDigest;
import io.membership.message.ViewDigest.Entry;
import io.membership.message.ViewDigest.Range;
import io.membership.support.RateLimit;
import io.membership.support.Sample;

/**
 * Builds and sends the messages of a push-pull exchange, in which two members reconcile
 * their member lists. {@link Reconciliation} decides when an exchange starts. There are
 * two formats:
 * <ul>
 * <li><em>Full state</em> ({@code anti_entropy_step} in Tarantool): the request is one
 * packet of random member states. The response contains states that are missing from the
 * request or newer.</li>
 * <li><em>Ranges</em>: the request has a digest for each hash range of the member list.
 * The response has all members in the ranges that differ. The requester then sends back
 * its own newer states.</li>
 * </ul>
 * A response is much larger than its request, so each peer gets one response at a time,
 * through {@link PacedMail}.
 */
final class ViewExchange {

	/** Limits responses to scanning 200,000 members per second, plus one response. */
	private static final RateLimit LOOKING = new RateLimit(5_000, 1_000_005_000);

	/**
	 * The maximum number of extra full-state packets per exchange. The remaining updates
	 * wait for the next exchange.
	 */
	private static final int MOST_ANSWERS = 256;

	/**
	 * The target number of members per range, which balances the sizes of request and
	 * response.
	 */
	private static final int MEMBERS_PER_PART = 8;

	/** The maximum number of ranges that recipients accept. */
	private static final int MOST_PARTS = 256;

	private static final int BYTES_OF_DIGEST = 9;

	private final Scheduler scheduler;

	private final Transport transport;

	private final EventSink events;

	private final Supplier<MembershipOptions> options;

	private final LocalHealth health;

	private final MemberTable table;

	private final Abilities abilities;

	private final AddressValidation addresses;

	private final PacedMail mail;

	private long busyUntilNanos;

	private final LateNews lateNews = new LateNews();

	ViewExchange(Scheduler scheduler, Transport transport, EventSink events, Supplier<MembershipOptions> options,
			Clock clock, LocalHealth health, MemberTable table, Abilities abilities, AddressValidation addresses) {
		this.scheduler = scheduler;
		this.transport = transport;
		this.events = events;
		this.options = options;
		this.health = health;
		this.table = table;
		this.abilities = abilities;
		this.addresses = addresses;
		this.mail = new PacedMail(clock, addresses::send);
		this.busyUntilNanos = scheduler.nanoTime();
	}

	/** Records that a member has changed, for peers that cannot compare digests. */
	void recordUpdate(MemberUri member) {
		this.lateNews.add(member, this.scheduler.nanoTime());
	}

	/** Discards the recorded updates that every peer has probably received by now. */
	void expireUpdates() {
		this.lateNews.expire(this.scheduler.nanoTime());
	}

	/** Discards the packets that are still queued. */
	void stop() {
		this.mail.stop();
	}

	/**
	 * Runs a response that scans the whole member list. It runs only after the sender's
	 * address is validated, and is dropped if the rate limit is exceeded.
	 */
	void whenAffordable(MemberUri sender, Message question, Runnable response) {
		this.addresses.whenValid(sender, question, () -> {
			if (mayLookAt(Math.max(this.table.size(), this.lateNews.size()))) {
				response.run();
			}
		});
	}

	/**
	 * Charges a scan of the given number of members to the rate limit, and returns
	 * whether the scan is allowed.
	 */
	boolean mayLookAt(int count) {
		long now = this.scheduler.nanoTime();
		if (LOOKING.isUsedUp(this.busyUntilNanos, now)) {
			this.events.observer().dropped(DropReason.FORWARD_LIMITED);
			return false;
		}
		this.busyUntilNanos = LOOKING.use(this.busyUntilNanos, now, count, Long.MAX_VALUE);
		return true;
	}

	// Full-state exchange

	void askInFull(MemberUri peer) {
		this.addresses.send(peer, pack(peer, this::syncRequest, new ArrayDeque<>(), (known) -> true));
		tell(peer, lateNews(null, (known) -> true));
	}

	void answer(MemberUri peer, Message.SyncRequest request) {
		Map<MemberUri, Rumor> theirs = byMember(request.entries());
		Predicate<Rumor> isUnknown = (known) -> known.isNewsTo(theirs.get(known.uri()));
		Queue<Rumor> news = lateNews(peer, isUnknown);
		this.addresses.send(peer, pack(peer, this::syncAck, news, isUnknown));
		tell(peer, news);
	}

	/**
	 * Returns the recently changed member states in random order. Peers without digest
	 * support would otherwise receive each update only by chance.
	 * @param asker the requesting peer, if any. If its own state changed recently, it may
	 * have just started, so all members are returned
	 */
	private Queue<Rumor> lateNews(@Nullable MemberUri asker, Predicate<Rumor> wanted) {
		Set<MemberUri> members = this.abilities.has(Ability.VIEW_DIGEST) ? this.lateNews.members() : Set.of();
		List<Rumor> news = ((asker != null && members.contains(asker)) ? this.table.all()
				: members.stream().map(this.table::get))
			.filter(Objects::nonNull)
			.filter(wanted)
			.toList();
		return new ArrayDeque<>(
				new Sample<>(this.scheduler.random(), news.size(), news::get).some(news.size(), (any) -> true));
	}

	private void tell(MemberUri peer, Queue<Rumor> news) {
		if (!this.mail.isBusyWith(peer)) {
			List<Message> answers = new ArrayList<>();
			while (!news.isEmpty() && answers.size() < MOST_ANSWERS) {
				answers.add(pack(peer, this::syncAck, news, (known) -> false));
			}
			this.mail.send(peer, answers);
		}
	}

	/**
	 * Fills one packet with updates taken from the queue, and then with random members.
	 */
	private Message pack(MemberUri to, Function<List<Rumor>, Message> envelope, Queue<Rumor> news,
			Predicate<Rumor> wanted) {
		Parcel<Rumor> parcel = new Parcel<>(this.transport, this.options.get().maxPacketSize(), to,
				envelope.apply(List.of()), this.transport.format()::sizeOfEntry);
		while (!news.isEmpty() && offer(parcel, news.element())) {
			news.remove();
		}
		Sample<Rumor> members = this.table.sample();
		boolean hasRoom = news.isEmpty();
		while (hasRoom && members.hasNext()) {
			Rumor known = members.next();
			hasRoom = !wanted.test(known) || offer(parcel, known);
		}
		return envelope.apply(parcel.items());
	}

	/**
	 * Adds a member to the packet. Returns {@code false} if it must wait for the next
	 * packet, and {@code true} if it was added, must not be sent, or can never fit.
	 */
	private boolean offer(Parcel<Rumor> parcel, Rumor known) {
		Rumor entry = this.table.toTell(known);
		boolean isDue = this.table.isTold(entry.uri()) && this.health.mayTell(entry) && !parcel.items().contains(entry);
		return !isDue || parcel.add(entry) || parcel.isEmpty();
	}

	private Message syncRequest(List<Rumor> entries) {
		return new Message.SyncRequest(this.table.selfUri(), entries, List.of());
	}

	private Message syncAck(List<Rumor> entries) {
		return new Message.SyncAck(this.table.selfUri(), entries, List.of());
	}

	// Range exchange

	/** Sends a request with this node's own state and as many range digests as fit. */
	void askByDigests(MemberUri peer, ViewDigest view) {
		Rumor self = this.table.self();
		Parcel<Rumor> parcel = parcel(peer, new Message.SyncDigests(self.uri(), List.of(0L), List.of()));
		addAtAnyRate(parcel, self);
		int most = Math.min(MOST_PARTS, 1 + parcel.roomFor(BYTES_OF_DIGEST));
		int parts = Integer.highestOneBit(Math.min(most, Math.max(1, view.size() / MEMBERS_PER_PART)));
		this.addresses.send(peer, new Message.SyncDigests(self.uri(), view.digests(parts), parcel.items()));
	}

	void answer(MemberUri peer, Message.SyncDigests question) {
		if (!this.mail.isBusyWith(peer)) {
			ViewDigest view = this.table.told();
			List<Message> answers = new ArrayList<>();
			for (Range range : view.differences(question.digests())) {
				answers.addAll(pack(peer, range, true, view.within(range)));
			}
			this.mail.send(peer, answers);
		}
	}

	/**
	 * Replies to a peer's range with the states that are missing from it or newer on this
	 * node.
	 * @param view the local list that the request was based on
	 * @return whether there were any such states
	 */
	boolean correct(MemberUri peer, Message.SyncRange response, ViewDigest view) {
		Range range = new Range(response.from(), response.to());
		List<Entry> asked = view.within(range);
		if (!mayLookAt(asked.size())) {
			return false;
		}
		Map<MemberUri, Rumor> theirs = byMember(response.entries());
		List<Entry> better = new ArrayList<>();
		for (Entry entry : asked) {
			Rumor mine = this.table.get(entry.known().uri());
			if (mine != null && isBetter(this.table.toTell(mine), theirs.get(mine.uri()))) {
				better.add(new Entry(entry.hash(), this.table.toTell(mine)));
			}
		}
		if (!better.isEmpty()) {
			this.mail.send(peer, pack(peer, range, false, better));
		}
		return !better.isEmpty();
	}

	/**
	 * Returns whether this node's state is newer, or has a payload that the peer lacks
	 * for the same incarnation.
	 */
	private static boolean isBetter(Rumor mine, @Nullable Rumor theirs) {
		return theirs == null || mine.isNewsTo(theirs)
				|| (mine.incarnation() == theirs.incarnation() && mine.payload() != null && theirs.payload() == null);
	}

	/**
	 * Splits a range into packets. Each packet covers its own subrange, so it is useful
	 * even if the others are lost.
	 * @param complete whether the entries are all the members that this node knows in the
	 * range
	 */
	List<Message.SyncRange> pack(MemberUri to, Range range, boolean complete, List<Entry> entries) {
		MemberUri self = this.table.selfUri();
		Message empty = new Message.SyncRange(self, 0, 0, complete, List.of(), List.of());
		List<Message.SyncRange> all = new ArrayList<>();
		Parcel<Rumor> parcel = parcel(to, empty);
		long from = range.from();
		for (Entry entry : entries) {
			if (!parcel.isEmpty() && !parcel.add(entry.known())) {
				all.add(new Message.SyncRange(self, from, entry.hash() - 1, complete, parcel.items(), List.of()));
				parcel = parcel(to, empty);
				from = entry.hash();
			}
			if (parcel.isEmpty()) {
				addAtAnyRate(parcel, entry.known());
			}
		}
		all.add(new Message.SyncRange(self, from, range.to(), complete, parcel.items(), List.of()));
		return all;
	}

	private Parcel<Rumor> parcel(MemberUri to, Message empty) {
		return new Parcel<>(this.transport, this.options.get().maxPacketSize(), to, empty,
				this.transport.format()::sizeOfRumor);
	}

	/**
	 * Adds the first entry of a packet, without its payload if necessary. The payload may
	 * have arrived in a larger packet than this node can send.
	 */
	private static void addAtAnyRate(Parcel<Rumor> parcel, Rumor first) {
		if (!parcel.add(first)) {
			parcel.add(first.withoutPayload());
		}
	}

	static Map<MemberUri, Rumor> byMember(List<Rumor> entries) {
		Map<MemberUri, Rumor> byMember = new HashMap<>();
		entries.forEach((entry) -> byMember.put(entry.uri(), entry));
		return byMember;
	}

}
