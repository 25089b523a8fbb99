package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import io.membership.DropReason;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.Message.Ability;
import io.membership.message.Rumor;
import io.membership.support.Latest;

/**
 * The way out for all messages: an address gets little until it has answered from there,
 * because anybody can speak in the name of somebody else, or say that it is a member.
 * <p>
 * Until then it has a credit in bytes: three times what came in its name, as in QUIC (RFC
 * 9000 §8), and a little for being called alive. What the credit does not cover waits
 * while the address is pinged. Probes and their answers never wait, only their rumors do.
 * Whom the application names needs no credit, and without extensions nobody does: the
 * reference answers anybody in full.
 * <p>
 * Each message passes the {@link VerdictFilter} at the moment it leaves, so a held
 * message is filtered by what is known about its recipient then.
 */
final class AddressValidation {

	/** The credit of who has answered. */
	private static final short UNLIMITED = Short.MAX_VALUE;

	private static final int FACTOR = 3;

	/** The credit of a living member: its first few rumors need not wait. */
	private static final int ADVANCE = 320;

	/** What of a member's credit is kept for asking it, more than once if need be. */
	private static final int RESERVE = 100;

	/** How often an address is asked in the protocol period for which messages wait. */
	private static final int QUESTIONS = 4;

	private static final int MOST_STRANGERS = 256;

	/** How many bytes may wait for all addresses together. */
	private static final int MOST_WAITING = 1 << 20;

	/** What it takes to keep a message, and to ask its recipient, beyond its bytes. */
	private static final int UPKEEP = 512;

	private final Transport transport;

	private final EventSink events;

	private final Supplier<MembershipOptions> options;

	private final Clock clock;

	private final LocalHealth health;

	private final MemberTable table;

	private final MemberStore members;

	private final VerdictFilter verdicts;

	private final Listener listener;

	/** The credits of those who are no members. */
	private final Map<MemberUri, Short> strangers = new Latest<>(MOST_STRANGERS);

	private final Map<MemberUri, Waiting> waiting = new LinkedHashMap<>(0);

	private int waitingBytes;

	private boolean trustsAll;

	AddressValidation(Transport transport, EventSink events, Supplier<MembershipOptions> options, Clock clock,
			LocalHealth health, MemberTable table, Abilities abilities, MemberStore members, SuspicionVerifier verifier,
			Listener listener) {
		this.transport = transport;
		this.events = events;
		this.options = options;
		this.clock = clock;
		this.health = health;
		this.table = table;
		this.members = members;
		this.verdicts = new VerdictFilter(table, abilities, verifier, this::send);
		this.listener = listener;
	}

	// Credit

	/** Whether somebody may be sent any amount. */
	boolean isValid(MemberUri uri) {
		return this.trustsAll || this.table.isReference() || this.table.isSelf(uri) || creditOf(uri) == UNLIMITED;
	}

	/** Whether somebody may be sent a PING that is no probe. */
	boolean covers(MemberUri to, Message message) {
		return isValid(to) || sizeOf(message) <= creditOf(to);
	}

	/** Takes in that somebody answered, or that the application named it. */
	void trust(MemberUri uri) {
		setCredit(uri, UNLIMITED);
		release(uri, true);
	}

	/** Credits a datagram to the one in whose name it came. */
	void received(MemberUri sender, int length) {
		if (!isValid(sender)) {
			int bytes = this.transport.format().capacity(length);
			setCredit(sender, Math.min(creditOf(sender) + FACTOR * bytes, UNLIMITED - 1));
		}
	}

	/**
	 * Takes in news of a member; a new one keeps the credit that it had as a stranger.
	 */
	void believed(Rumor known) {
		Short before = this.strangers.remove(known.uri());
		setCredit(known.uri(),
				Math.max((before != null) ? before : creditOf(known.uri()), known.isAlive() ? ADVANCE : 0));
	}

	private int creditOf(MemberUri uri) {
		int place = this.members.find(uri);
		return (place != MemberStore.ABSENT) ? this.members.credit(place) : this.strangers.getOrDefault(uri, (short) 0);
	}

	private void setCredit(MemberUri uri, int bytes) {
		int place = this.members.find(uri);
		if (place != MemberStore.ABSENT) {
			this.members.setCredit(place, (short) bytes);
		}
		else {
			this.strangers.put(uri, (short) bytes);
		}
	}

	/** Returns by how many bytes a message is longer than the credit allows. */
	private int excessOf(MemberUri to, Message message) {
		return sizeOf(message) + (this.table.isStranger(to) ? 0 : RESERVE) - creditOf(to);
	}

	private Message charge(MemberUri to, Message message) {
		setCredit(to, Math.max(creditOf(to) - sizeOf(message), 0));
		return message;
	}

	private int sizeOf(Message message) {
		return this.transport.format().sizeOf(message);
	}

	// Sending

	/** Sends a message now, or when its recipient has answered. */
	SendResult send(MemberUri to, Message message) {
		if (isValid(to)) {
			return transmit(to, message);
		}
		Message part = (excessOf(to, message) <= 0) ? message : cut(to, message);
		if (part == null) {
			long since = this.clock.nanoTime();
			Runnable later = () -> send(to,
					message.olderBy(TimeUnit.NANOSECONDS.toMillis(this.clock.nanoTime() - since)));
			return hold(to, message, false, later) ? SendResult.SENT : SendResult.FAILED;
		}
		SendResult result = transmit(to, charge(to, part));
		if (result == SendResult.SENT && part.rumors().size() < message.rumors().size()) {
			holdRest(to, message, message.rumors().subList(part.rumors().size(), message.rumors().size()));
		}
		return result;
	}

	/** Sends a message, unless it is gossip of which the filter withholds everything. */
	private SendResult transmit(MemberUri to, Message message) {
		Message filtered = this.verdicts.apply(to, message);
		boolean isEmptyGossip = filtered.rumors().isEmpty() && !message.rumors().isEmpty()
				&& (message instanceof Message.Leave || message instanceof Message.Gossip);
		return isEmptyGossip ? SendResult.SENT : this.transport.send(to, filtered);
	}

	/** Repeats a probe or its answer, see {@link Transport#probeRefusal}. */
	void probeRefusal(MemberUri to, Message message, Runnable onRefused) {
		Message part = isValid(to) ? message : charge(to, Objects.requireNonNull(cut(to, message)));
		this.transport.probeRefusal(to, this.verdicts.apply(to, part), onRefused);
	}

	/**
	 * Returns a message with the rumors that the credit covers, and with what the
	 * recipient has to refute; {@code null} if it is one that can wait.
	 */
	private @Nullable Message cut(MemberUri to, Message message) {
		List<Rumor> rumors = message.rumors();
		int least = (!rumors.isEmpty() && rumors.get(0).uri().equals(to) && !rumors.get(0).isAlive()) ? 1 : 0;
		int count = rumors.size();
		int excess = excessOf(to, message);
		while (excess > 0 && count > least) {
			count--;
			excess -= this.transport.format().sizeOfRumor(rumors.get(count));
		}
		return message.isUrgent() ? message.withRumors(rumors.subList(0, count)) : null;
	}

	/**
	 * Lets the rumors that were cut off follow. An answer goes once more as a whole,
	 * because it says of which mesh this node is. Those of a short answer are left to the
	 * rounds of gossip, or each question of an address would bring on another.
	 */
	private void holdRest(MemberUri to, Message message, List<Rumor> rumors) {
		if (message instanceof Message.ShortAck && this.options.get().uses(MembershipExtension.GOSSIP)) {
			return;
		}
		boolean isAnswer = message instanceof Message.Ack ack && this.table.isSelf(ack.data().target());
		boolean isQuestion = message instanceof Message.ShortPing || (message instanceof Message.Ping ping
				&& this.table.isSelf(ping.data().source()) && to.equals(ping.data().target()));
		Message rest = isAnswer ? message : Ability.GOSSIP.isIn(this.table.abilities(to))
				? new Message.Gossip(message.sender(), rumors) : new Message.Leave(message.sender(), rumors);
		if (isQuestion || !this.table.isStranger(to) || creditOf(to) >= RESERVE) {
			hold(to, rest, isQuestion, () -> send(to, rest));
		}
	}

	/** Answers a question, but not before the one who asks has answered in turn. */
	void whenValid(MemberUri sender, Message question, Runnable answer) {
		if (isValid(sender)) {
			answer.run();
		}
		else {
			hold(sender, question, false, answer);
		}
	}

	// Waiting

	boolean isAsking() {
		return !this.waiting.isEmpty();
	}

	/**
	 * Does something when an address has answered, if there is room for that.
	 * @param kept what stays in memory until then
	 * @param isAsked whether a PING has just gone there
	 */
	private boolean hold(MemberUri to, Message kept, boolean isAsked, Runnable action) {
		Task task = new Task(action, sizeOf(kept) + UPKEEP);
		boolean asks = !isAsked && !this.waiting.containsKey(to);
		if ((asks && creditOf(to) == 0) || this.waitingBytes + task.bytes() > MOST_WAITING) {
			drop();
			return false;
		}
		this.waiting.computeIfAbsent(to, this::await).tasks().add(task);
		this.waitingBytes += task.bytes();
		if (asks) {
			this.listener.validate(to);
		}
		return true;
	}

	private Waiting await(MemberUri to) {
		Duration period = this.health.stretch(this.options.get().protocolPeriod());
		Waiting all = new Waiting(new ArrayList<>(1), this.clock.nanoTime() + period.toNanos(), this.clock.timer());
		all.timer().in(period.dividedBy(QUESTIONS), () -> askAgain(to, all));
		return all;
	}

	private void askAgain(MemberUri to, Waiting all) {
		all.timer()
			.in(this.health.stretch(this.options.get().protocolPeriod()).dividedBy(QUESTIONS), () -> askAgain(to, all));
		if (this.clock.nanoTime() - all.untilNanos() >= 0) {
			release(to, false);
		}
		else if (creditOf(to) > 0) {
			this.listener.validate(to);
		}
	}

	private void release(MemberUri to, boolean isAnswered) {
		Waiting over = this.waiting.remove(to);
		if (over != null) {
			over.timer().cancel();
			over.tasks().forEach((task) -> this.waitingBytes -= task.bytes());
			boolean isInTime = isAnswered && this.clock.nanoTime() - over.untilNanos() <= 0;
			over.tasks().forEach(isInTime ? (task) -> task.action().run() : (task) -> drop());
		}
	}

	private void drop() {
		this.events.observer().dropped(DropReason.FORWARD_LIMITED);
	}

	/** Lets everything pass, as last words must: nobody will be there for an answer. */
	void trustAll() {
		this.trustsAll = true;
		List.copyOf(this.waiting.keySet()).forEach(this::trust);
	}

	void stop() {
		List.copyOf(this.waiting.keySet()).forEach((to) -> release(to, false));
	}

	/** Is notified when messages are held for an address that has not answered yet. */
	@FunctionalInterface
	interface Listener {

		/**
		 * Sends the smallest possible ping to the address, whose answer releases the
		 * messages.
		 */
		void validate(MemberUri address);

	}

	/** What is to be done when one address has answered. */
	private record Waiting(List<Task> tasks, long untilNanos, Clock.Timer timer) {
	}

	private record Task(Runnable action, int bytes) {
	}

}
