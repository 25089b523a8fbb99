package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import io.membership.DropReason;
import io.membership.MemberUri;
import io.membership.MembershipObserver.MessageType;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.Rumor;

/**
 * The way out for all messages: an address gets little until it has answered from there,
 * because anybody can speak in the name of somebody else, or say that it is a member.
 * <p>
 * Until then it has a credit in bytes: three times what came in its name, as in QUIC (RFC
 * 9000 §8), and a little for being called alive. What the credit does not cover waits
 * while the address is pinged. Probes and their answers never wait, only their rumors do.
 * Whom the application names needs no credit, and without extensions nobody does: the
 * reference answers anybody in full.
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

	/** Answers look at no more than 200,000 members in a second, and one answer more. */
	private static final RateLimit LOOKING = new RateLimit(5_000, 1_000_005_000);

	private final Environment environment;

	private final Clock clock;

	private final MemberTable table;

	private final MemberStore members;

	private Supplier<MembershipOptions> options = () -> MembershipOptions.REFERENCE;

	private Consumer<MemberUri> ask = (uri) -> {
	};

	/** The credits of those who are no members, the oldest first. */
	private final Map<MemberUri, Short> strangers = new LinkedHashMap<>(0);

	private final Map<MemberUri, Waiting> waiting = new LinkedHashMap<>(0);

	private int waitingBytes;

	private long busyUntilNanos;

	private boolean leaving;

	AddressValidation(Environment environment, Clock clock, MemberTable table, MemberStore members) {
		this.environment = environment;
		this.clock = clock;
		this.table = table;
		this.members = members;
		this.busyUntilNanos = environment.nanoTime();
	}

	/**
	 * Sets what to go by.
	 * @param ask pings one URI with no more than it takes
	 */
	void goBy(Supplier<MembershipOptions> options, Consumer<MemberUri> ask) {
		this.options = options;
		this.ask = ask;
	}

	// Credit

	/** Whether somebody may be sent any amount. */
	boolean isValid(MemberUri uri) {
		return this.leaving || this.options.get().extensions().isEmpty() || this.table.isSelf(uri)
				|| creditOf(uri) == UNLIMITED;
	}

	/** Whether somebody may be sent a PING that is no probe. */
	boolean covers(MemberUri to, Message message) {
		return isValid(to) || sizeOf(message) <= creditOf(to);
	}

	/** Takes in that somebody answered, or that the application named it. */
	void trust(MemberUri uri) {
		setCredit(uri, UNLIMITED);
		Waiting over = this.waiting.get(uri);
		if (over != null) {
			end(uri, over, over.age().compareTo(this.options.get().protocolPeriod()) <= 0);
		}
	}

	/** Credits a datagram to the one in whose name it came. */
	void received(MemberUri sender, int length) {
		if (!isValid(sender)) {
			int bytes = this.environment.format().capacity(length);
			setCredit(sender, Math.min(creditOf(sender) + FACTOR * bytes, UNLIMITED - 1));
		}
	}

	/** Takes in a new member, or a new incarnation of one. */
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
		else if (this.strangers.put(uri, (short) bytes) == null && this.strangers.size() > MOST_STRANGERS) {
			this.strangers.remove(this.strangers.keySet().iterator().next());
		}
	}

	private int roomFor(MemberUri to) {
		return creditOf(to) - ((this.table.get(to) != null) ? RESERVE : 0);
	}

	private Message charge(MemberUri to, Message message) {
		setCredit(to, Math.max(creditOf(to) - sizeOf(message), 0));
		return message;
	}

	private int sizeOf(Message message) {
		return this.environment.format().sizeOf(message);
	}

	// Sending

	/** Sends a message now, or when its recipient has answered. */
	SendResult send(MemberUri to, Message message) {
		if (isValid(to)) {
			return this.environment.send(to, message);
		}
		if (sizeOf(message) <= roomFor(to)) {
			return this.environment.send(to, charge(to, message));
		}
		Message part = cut(to, message);
		if (part == null) {
			return askFirst(to, message, () -> this.environment.send(to, message)) ? SendResult.SENT
					: SendResult.FAILED;
		}
		SendResult result = this.environment.send(to, charge(to, part));
		Message rest = rest(to, message, part.events().size());
		if (result == SendResult.SENT && rest != null) {
			if (isQuestion(to, message)) {
				keep(to, rest, () -> this.environment.send(to, rest));
			}
			else if (this.table.get(to) != null || creditOf(to) >= RESERVE) {
				askFirst(to, rest, () -> this.environment.send(to, rest));
			}
		}
		return result;
	}

	/** Repeats a probe or its answer, see {@link Environment#probeRefusal}. */
	void probeRefusal(MemberUri to, Message message, Runnable onRefused) {
		this.environment.probeRefusal(to, isValid(to) ? message : charge(to, Objects.requireNonNull(cut(to, message))),
				onRefused);
	}

	/**
	 * Returns a message with the rumors that the credit covers, and with what the
	 * recipient has to refute; {@code null} if it is one that can wait.
	 */
	private @Nullable Message cut(MemberUri to, Message message) {
		List<Rumor> rumors = message.events();
		int least = (!rumors.isEmpty() && rumors.get(0).uri().equals(to) && !rumors.get(0).isAlive()) ? 1 : 0;
		int count = rumors.size();
		int excess = sizeOf(message) - roomFor(to);
		while (excess > 0 && count > least) {
			count--;
			excess -= this.environment.format().sizeOfEvent(rumors.get(count));
		}
		return probeWith(message, rumors.subList(0, count));
	}

	private static @Nullable Message probeWith(Message message, List<Rumor> rumors) {
		if (message instanceof Message.Ping ping) {
			return new Message.Ping(ping.sender(), ping.data(), rumors);
		}
		if (message instanceof Message.Ack ack) {
			return new Message.Ack(ack.sender(), ack.data(), rumors);
		}
		if (message instanceof Message.Nack nack) {
			return new Message.Nack(nack.sender(), nack.data(), nack.refused(), rumors);
		}
		if (message instanceof Message.ShortPing ping) {
			return new Message.ShortPing(ping.sender(), ping.sequence(), ping.digest(), rumors);
		}
		if (message instanceof Message.ShortAck ack) {
			return new Message.ShortAck(ack.sender(), ack.sequence(), ack.digest(), ack.answeredAt(), rumors);
		}
		return null;
	}

	/**
	 * Returns what tells the rumors that were cut off, if there are any. An answer goes
	 * once more as a whole, because it says of which mesh this node is.
	 */
	private @Nullable Message rest(MemberUri to, Message message, int sent) {
		List<Rumor> rumors = message.events().subList(sent, message.events().size());
		if (rumors.isEmpty()) {
			return null;
		}
		if (message instanceof Message.Ack ack && this.table.isSelf(ack.data().target())) {
			return message;
		}
		return Ability.GOSSIP.isIn(this.table.abilities(to)) ? new Message.Gossip(message.sender(), rumors)
				: new Message.Leave(message.sender(), rumors);
	}

	/** Whether the answer to a message will show that its recipient is there. */
	private boolean isQuestion(MemberUri to, Message message) {
		return message instanceof Message.ShortPing || (message instanceof Message.Ping ping
				&& this.table.isSelf(ping.data().source()) && to.equals(ping.data().target()));
	}

	/**
	 * Answers a question that takes a look at all members: not before the asker has
	 * answered, and not so often that this node does nothing else.
	 */
	void whenValid(MemberUri asker, Message question, Runnable answer) {
		if (!isValid(asker)) {
			askFirst(asker, question, () -> whenValid(asker, question, answer));
		}
		else if (mayLookAt(Math.max(this.table.size(), this.table.lateNews().size()))) {
			answer.run();
		}
	}

	/** Takes the time for an answer that looks at so many members, if any is left. */
	boolean mayLookAt(int count) {
		long now = this.environment.nanoTime();
		if (LOOKING.isUsedUp(this.busyUntilNanos, now)) {
			return refuse();
		}
		this.busyUntilNanos = LOOKING.use(this.busyUntilNanos, now, count, Long.MAX_VALUE);
		return true;
	}

	// Waiting

	private boolean askFirst(MemberUri to, Message kept, Runnable then) {
		boolean isAsked = this.waiting.containsKey(to);
		boolean isKept = (isAsked || creditOf(to) > 0) ? keep(to, kept, then) : refuse();
		if (isKept && !isAsked) {
			this.ask.accept(to);
		}
		return isKept;
	}

	/** A published event does not wait for that: it would be older than it says. */
	private void askAgain(MemberUri to, Waiting all) {
		Duration period = this.options.get().protocolPeriod();
		if (all.age().compareTo(period) >= 0) {
			end(to, all, false);
			return;
		}
		all.next.in(period.dividedBy(QUESTIONS), () -> askAgain(to, all));
		if (creditOf(to) > 0) {
			all.tasks.replaceAll((task) -> task.tellsAges() ? new Task(this::refuse, false) : task);
			this.ask.accept(to);
		}
	}

	private boolean keep(MemberUri to, Message kept, Runnable then) {
		int bytes = sizeOf(kept) + UPKEEP;
		if (this.waitingBytes + bytes > MOST_WAITING) {
			return refuse();
		}
		Waiting all = this.waiting.computeIfAbsent(to, Waiting::new);
		all.tasks.add(new Task(then, kept.type() == MessageType.EVENTS));
		all.bytes += bytes;
		this.waitingBytes += bytes;
		return true;
	}

	private void end(MemberUri to, Waiting over, boolean isSent) {
		if (this.waiting.remove(to, over)) {
			over.next.cancel();
			this.waitingBytes -= over.bytes;
			over.tasks.forEach(isSent ? (task) -> task.action().run() : (task) -> refuse());
		}
	}

	private boolean refuse() {
		this.environment.observer().dropped(DropReason.FORWARD_LIMITED);
		return false;
	}

	/** Lets the last words of this node pass: it will not be there for an answer. */
	void leave() {
		this.leaving = true;
		List.copyOf(this.waiting.keySet()).forEach(this::trust);
	}

	void stop() {
		new LinkedHashMap<>(this.waiting).forEach((to, over) -> end(to, over, false));
	}

	private record Task(Runnable action, boolean tellsAges) {
	}

	/** What is to be done when one address has answered. */
	private final class Waiting {

		private final List<Task> tasks = new ArrayList<>(1);

		private final long sinceNanos = AddressValidation.this.environment.nanoTime();

		private final long sinceMicros = AddressValidation.this.environment.nowMicros();

		private final Clock.Timer next = AddressValidation.this.clock.timer();

		private int bytes;

		Waiting(MemberUri to) {
			this.next.in(AddressValidation.this.options.get().protocolPeriod().dividedBy(QUESTIONS),
					() -> askAgain(to, this));
		}

		/** Only the wall clock shows that the machine was suspended. */
		Duration age() {
			Environment clocks = AddressValidation.this.environment;
			return Duration.ofNanos(Math.max(clocks.nanoTime() - this.sinceNanos,
					TimeUnit.MICROSECONDS.toNanos(clocks.nowMicros() - this.sinceMicros)));
		}

	}

}
