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
 * Limits the traffic to an address until that address has answered a ping. This prevents
 * amplification attacks with forged senders or forged members. All outgoing messages pass
 * through this class.
 * <p>
 * An unvalidated address has a credit in bytes: three times the bytes received in its
 * name, as in QUIC (RFC 9000 §8), plus a small allowance if it is reported alive.
 * Messages that exceed the credit are queued while the address is pinged. PINGs and ACKs
 * are never delayed, but their piggybacked rumors can be. Addresses that the application
 * supplies are trusted. In Tarantool mode all addresses are trusted, because Tarantool
 * answers every sender in full.
 * <p>
 * The {@link VerdictFilter} is applied when a message is actually sent, so a queued
 * message is filtered with the latest knowledge about its recipient.
 */
final class AddressValidation {

	/** The credit of a validated address. */
	private static final short UNLIMITED = Short.MAX_VALUE;

	private static final int FACTOR = 3;

	/**
	 * The initial credit of an alive member, so that the first few rumors to it are not
	 * delayed.
	 */
	private static final int ADVANCE = 320;

	/**
	 * The part of a member's credit that is reserved for validation pings, including
	 * retries.
	 */
	private static final int RESERVE = 100;

	/**
	 * The number of validation pings during the protocol period for which messages stay
	 * queued.
	 */
	private static final int QUESTIONS = 4;

	private static final int MOST_STRANGERS = 256;

	/** The maximum number of queued bytes for all addresses together. */
	private static final int MOST_WAITING = 1 << 20;

	/**
	 * The estimated memory, beyond a message's own size, for queuing it and pinging its
	 * recipient.
	 */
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

	/** The credits of non-members. */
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

	/** Returns whether unlimited traffic may be sent to an address. */
	boolean isValid(MemberUri uri) {
		return this.trustsAll || this.table.isReference() || this.table.isSelf(uri) || creditOf(uri) == UNLIMITED;
	}

	/**
	 * Returns whether an address has enough credit for a message. Callers check this for
	 * PINGs that are not probes.
	 */
	boolean covers(MemberUri to, Message message) {
		return isValid(to) || sizeOf(message) <= creditOf(to);
	}

	/**
	 * Marks an address as validated, because it answered or the application supplied it,
	 * and sends its queued messages.
	 */
	void trust(MemberUri uri) {
		setCredit(uri, UNLIMITED);
		release(uri, true);
	}

	/** Adds credit for a received packet to its claimed sender. */
	void received(MemberUri sender, int length) {
		if (!isValid(sender)) {
			int bytes = this.transport.format().capacity(length);
			setCredit(sender, Math.min(creditOf(sender) + FACTOR * bytes, UNLIMITED - 1));
		}
	}

	/**
	 * Grants an alive member its initial credit. A new member keeps the credit that it
	 * earned as a non-member.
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

	/** Returns the number of bytes by which a message exceeds the available credit. */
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

	/**
	 * Sends a message, and queues any part that exceeds the credit until the recipient is
	 * validated.
	 */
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

	/**
	 * Filters and sends a message. A gossip message is skipped if the filter removes all
	 * its rumors.
	 */
	private SendResult transmit(MemberUri to, Message message) {
		Message filtered = this.verdicts.apply(to, message);
		boolean isEmptyGossip = filtered.rumors().isEmpty() && !message.rumors().isEmpty()
				&& (message instanceof Message.Leave || message instanceof Message.Gossip);
		return isEmptyGossip ? SendResult.SENT : this.transport.send(to, filtered);
	}

	/**
	 * Resends a PING or an ACK as a refusal probe, see {@link Transport#probeRefusal}.
	 */
	void probeRefusal(MemberUri to, Message message, Runnable onRefused) {
		Message part = isValid(to) ? message : charge(to, Objects.requireNonNull(cut(to, message)));
		this.transport.probeRefusal(to, this.verdicts.apply(to, part), onRefused);
	}

	/**
	 * Truncates a PING or an ACK to the rumors that the credit covers. A leading rumor
	 * that the recipient must refute is always kept.
	 * @return the truncated message, or {@code null} if the message is not urgent and can
	 * be queued whole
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
	 * Queues the rumors that were truncated from a message. This node's own ACK is queued
	 * whole, because it carries the cluster tag. The rumors of a short ACK are left to
	 * the gossip rounds, because otherwise each validation ping would trigger another.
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

	/** Runs the response to a request once the sender's address is validated. */
	void whenValid(MemberUri sender, Message question, Runnable answer) {
		if (isValid(sender)) {
			answer.run();
		}
		else {
			hold(sender, question, false, answer);
		}
	}

	// Queuing

	boolean isAsking() {
		return !this.waiting.isEmpty();
	}

	/**
	 * Queues an action until an address is validated, and returns whether it was queued.
	 * @param kept the message that the action retains, which counts against the memory
	 * limit
	 * @param isAsked whether a PING has just been sent to the address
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

	/**
	 * Disables validation and sends all queued messages. A node that is leaving cannot
	 * wait for responses.
	 */
	void trustAll() {
		this.trustsAll = true;
		List.copyOf(this.waiting.keySet()).forEach(this::trust);
	}

	void stop() {
		List.copyOf(this.waiting.keySet()).forEach((to) -> release(to, false));
	}

	/** Validates addresses for which messages are queued. */
	@FunctionalInterface
	interface Listener {

		/**
		 * Sends the smallest possible ping to the address. The ACK releases the queued
		 * messages.
		 */
		void validate(MemberUri address);

	}

	/** The actions that are queued until one address is validated. */
	private record Waiting(List<Task> tasks, long untilNanos, Clock.Timer timer) {
	}

	private record Task(Runnable action, int bytes) {
	}

}
