package io.membership.swim;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Function;
import java.util.function.Predicate;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.message.Rumor;
import io.membership.message.WireFormat;
import org.jspecify.annotations.Nullable;

/**
 * The exchange of full state with a random alive member (reference:
 * {@code anti_entropy_step}): one datagram of what this node knows, answered by one
 * datagram of what the other knows better. Members that compare views do so only with
 * those that do not; among themselves they exchange what differs ({@link RangeExchange}).
 * <p>
 * There may be more to tell than fits a datagram. So the next exchange follows soon on
 * one that brought news, and each that did not doubles the pause, up to the one of the
 * options. The reference always pauses that long, and may draw itself.
 */
final class AntiEntropy extends Part {

	/**
	 * How many are drawn in search of one that does not compare views. One of few is not
	 * asked much more often than in a mesh of its likes.
	 */
	private static final int DRAWS = 4;

	/** More than that is told the next time. */
	private static final int MOST_ANSWERS = 256;

	private final Rumors rumors;

	private boolean waiting;

	/** The time from the last answer to the next question. */
	private Duration pause;

	private final Clock.Timer next;

	private final PacedMail mail;

	AntiEntropy(Context context, Rumors rumors) {
		super(context);
		this.rumors = rumors;
		this.next = this.clock.timer();
		this.mail = new PacedMail(this.environment, this.clock, this.table.addresses()::send);
		this.pause = shortestPause();
	}

	/** Asks a random member now, and goes on from there. */
	void begin() {
		this.waiting = false;
		this.table.lateNews().expire(this.environment.nanoTime());
		try {
			this.waiting = askSomebody();
		}
		finally {
			if (this.waiting) {
				this.next.in(options().protocolPeriod(), this::unanswered);
			}
			else {
				this.next.in(this.table.hasCompany() ? longestPause() : shortestPause(), this::begin);
			}
		}
	}

	void stop() {
		this.waiting = false;
		this.next.cancel();
		this.mail.stop();
	}

	private void unanswered() {
		this.waiting = false;
		this.next.in(options().protocolPeriod(), this::begin);
	}

	/** Returns whether there is anybody else to ask, reachable or not. */
	private boolean askSomebody() {
		boolean comparing = this.abilities.has(Ability.VIEW_DIGEST);
		Sample<Rumor> members = this.table.sample();
		for (int drawn = 0; members.hasNext() && !(comparing && drawn == DRAWS); drawn++) {
			Rumor member = members.next();
			if (member.isAlive() && (this.table.isReference() || !this.table.isSelf(member.uri()))
					&& !(comparing && this.abilities.can(member.uri(), Ability.VIEW_DIGEST))) {
				ask(member.uri());
				return true;
			}
		}
		return false;
	}

	private void ask(MemberUri member) {
		this.table.addresses()
			.send(member, pack(member, (entries) -> new Message.SyncRequest(self(), entries, List.of()),
					(known) -> true, new ArrayDeque<>()));
		tell(member, news((known) -> true));
	}

	/** Answers with what this node knows better. */
	void answer(Message.SyncRequest request) {
		boolean isNews = adopt(request.sender(), request.entries());
		if (isNews && !this.table.isReference() && !this.waiting && this.pause.compareTo(shortestPause()) > 0) {
			pause(shortestPause());
		}
		MemberUri sender = request.sender();
		if (sender != null) {
			Map<MemberUri, Rumor> theirs = new HashMap<>();
			request.entries().forEach((entry) -> theirs.put(entry.uri(), entry));
			Predicate<Rumor> isUnknown = (known) -> known.isNewsTo(theirs.get(known.uri()));
			this.table.addresses().whenValid(sender, request, () -> answer(sender, isUnknown));
		}
	}

	private void answer(MemberUri sender, Predicate<Rumor> isUnknown) {
		Queue<Rumor> news = news(isUnknown);
		this.table.addresses().send(sender, pack(sender, this::syncAck, isUnknown, news));
		tell(sender, news);
	}

	/** Tells somebody news, in as many datagrams as it takes. */
	private void tell(MemberUri recipient, Queue<Rumor> news) {
		if (!this.mail.isBusyWith(recipient)) {
			List<Message> answers = new ArrayList<>();
			while (!news.isEmpty() && answers.size() < MOST_ANSWERS) {
				answers.add(pack(recipient, this::syncAck, (known) -> false, news));
			}
			this.mail.send(recipient, answers);
		}
	}

	private Message syncAck(List<Rumor> entries) {
		return new Message.SyncAck(self(), entries, List.of());
	}

	/**
	 * Returns what this node learned lately, in any order. Nodes that compare views know
	 * all the news soon, and the others would have to meet each piece of it by chance.
	 */
	private Queue<Rumor> news(Predicate<Rumor> condition) {
		if (!this.abilities.has(Ability.VIEW_DIGEST)) {
			return new ArrayDeque<>(0);
		}
		List<Rumor> news = new ArrayList<>();
		for (MemberUri uri : this.table.lateNews().members()) {
			Rumor known = this.table.get(uri);
			if (known != null && condition.test(known)) {
				news.add(known);
			}
		}
		Queue<Rumor> shuffled = new ArrayDeque<>(news.size());
		new Sample<>(this.environment.random(), news.size(), news::get).forEachRemaining(shuffled::add);
		return shuffled;
	}

	/** Takes in an answer, asked for or not. */
	void receive(Message.SyncAck answer) {
		boolean isNews = adopt(answer.sender(), answer.entries());
		if (this.waiting) {
			this.waiting = false;
			pause(this.table.isReference() ? longestPause() : isNews ? shortestPause() : longerPause());
		}
	}

	private void pause(Duration newPause) {
		this.pause = newPause;
		this.next.in(newPause, this::begin);
	}

	private Duration shortestPause() {
		return options().protocolPeriod();
	}

	private Duration longestPause() {
		return options().antiEntropyPeriod();
	}

	private Duration longerPause() {
		return Durations.doubled(this.pause, longestPause());
	}

	/** Returns whether there was anything new. */
	private boolean adopt(@Nullable MemberUri sender, List<Rumor> entries) {
		boolean isNews = false;
		for (Rumor entry : entries) {
			Rumor before = this.table.get(entry.uri());
			this.rumors.hearKnown(entry, Evidence.reported(Cause.SYNC, sender));
			isNews |= !Objects.equals(before, this.table.get(entry.uri()));
		}
		return isNews;
	}

	private MemberUri self() {
		return this.table.selfUri();
	}

	/**
	 * Fills a datagram, first with news, which it takes from the queue, and then with
	 * anybody.
	 */
	private Message pack(MemberUri to, Function<List<Rumor>, Message> message, Predicate<Rumor> condition,
			Queue<Rumor> news) {
		Packing packing = new Packing(to, message);
		while (!news.isEmpty() && packing.add(news.element())) {
			news.remove();
		}
		if (news.isEmpty()) {
			Sample<Rumor> members = this.table.sample();
			boolean hasRoom = true;
			while (hasRoom && members.hasNext()) {
				Rumor known = members.next();
				hasRoom = !condition.test(known) || packing.add(known);
			}
		}
		return message.apply(packing.entries);
	}

	/** A datagram that is being filled. */
	private final class Packing {

		private final WireFormat format = AntiEntropy.this.environment.format();

		private final List<Rumor> entries = new ArrayList<>();

		private final int capacity;

		private final int inOnePiece;

		private int size;

		Packing(MemberUri to, Function<List<Rumor>, Message> message) {
			int largest = options().maxPacketSize();
			this.capacity = this.format.capacity(largest);
			this.inOnePiece = this.format.capacity(AntiEntropy.this.environment.inOnePiece(to, largest));
			this.size = this.format.sizeOf(message.apply(List.of()));
		}

		/** Adds what is known of a member, if it may be told, unless there is no room. */
		boolean add(Rumor known) {
			Rumor entry = AntiEntropy.this.table.toTell(known);
			if (!AntiEntropy.this.table.isTold(entry.uri()) || !AntiEntropy.this.health.mayTell(entry)
					|| this.entries.contains(entry)) {
				return true;
			}
			int grown = this.size + this.format.sizeOfEntry(entry)
					+ this.format.sizeOfArrayHeader(this.entries.size() + 1)
					- this.format.sizeOfArrayHeader(this.entries.size());
			if (grown > (this.entries.isEmpty() ? this.capacity : this.inOnePiece)) {
				return this.entries.isEmpty();
			}
			this.size = grown;
			this.entries.add(entry);
			return true;
		}

	}

}
