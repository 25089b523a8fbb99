package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

import org.jspecify.annotations.Nullable;

import io.membership.DropReason;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.Message.Ability;
import io.membership.message.Rumor;
import io.membership.message.Supplement;

/**
 * Queues the rumors that still have to be gossiped, at most one per member, and runs the
 * gossip rounds. Every transmission of a rumor counts against its limit, regardless of
 * the recipient.
 * <p>
 * There are two retransmission policies:
 * <ul>
 * <li>Tarantool's policy ({@code events.lua}) decrements a rumor's time to live (TTL)
 * with each transmission. Each rumor is sent at least once, oldest first. With this
 * policy alone, a rumor misses a quarter of a large cluster.</li>
 * <li>With {@link MembershipExtension#GOSSIP}, each node sends each rumor a fixed number
 * of times, regardless of the received TTL. The least-sent rumors go first, and the
 * newest among equals (SWIM §4.1).</li>
 * </ul>
 * If the option changes at runtime, queued rumors keep their position and expire by the
 * new policy.
 * <p>
 * Rumors are piggybacked on probes. With the gossip extension they are also sent to a few
 * random members in each round, until the queue is empty (memberlist: {@code
 * GossipInterval}). The first rumor after an idle period is sent immediately. So is a
 * status correction, because a refutation has to overtake the suspicion. Other rumors are
 * batched until the next round.
 */
final class Dissemination {

	/** The number of transmissions per doubling of the cluster size (SWIM §4.1: λ). */
	private static final int LAMBDA = 3;

	/**
	 * The λ for rumors that arrive with an expired TTL, such as packet filler and
	 * push-pull state. Other members nearly always know these states already, and a node
	 * that joins 1,000 members must not send each state 30 times. A state can still be
	 * new to others, as when two clusters merge. The first recipient to which it is new
	 * then gossips it with the normal λ.
	 * <p>
	 * Measured: two clusters of 50 members merged in 1 s with this value or a higher one,
	 * and in up to 6 s with a fixed 3 transmissions.
	 */
	private static final int LAMBDA_OF_OLD_NEWS = 1;

	/**
	 * The memory limit of the queue. Beyond it the lowest-priority rumors are dropped,
	 * and anti-entropy delivers them.
	 */
	static final int MOST_BYTES = 8 << 20;

	static final int RECIPIENTS = 3;

	/** A packet counts as full after this many rumors did not fit. */
	private static final int MISFITS = 4;

	private final Scheduler scheduler;

	private final Transport transport;

	private final EventSink events;

	private final Supplier<MembershipOptions> options;

	private final LocalHealth health;

	private final MemberTable table;

	private final Abilities abilities;

	private final AddressValidation addresses;

	private final Obituaries obituaries;

	private Map<MemberUri, Pending> bySubject = new HashMap<>();

	private final TreeSet<Pending> inOrder = new TreeSet<>();

	private long added;

	private long bytes;

	private final Clock.Timer nextRound;

	private boolean running;

	/** The earliest time for the next gossip round. */
	private long dueNanos;

	/** The earliest time at which a status correction may trigger an immediate round. */
	private long correctableNanos;

	Dissemination(Scheduler scheduler, Transport transport, EventSink events, Supplier<MembershipOptions> options,
			Clock clock, LocalHealth health, MemberTable table, Abilities abilities, AddressValidation addresses) {
		this.scheduler = scheduler;
		this.transport = transport;
		this.events = events;
		this.options = options;
		this.health = health;
		this.table = table;
		this.abilities = abilities;
		this.addresses = addresses;
		this.obituaries = new Obituaries(scheduler, options, clock, health, table, abilities, this);
		this.nextRound = clock.timer();
	}

	// The queue

	/**
	 * Returns whether the gossip extension is enabled, so that all rumors are sent
	 * equally often.
	 */
	boolean isEven() {
		return this.options.get().uses(MembershipExtension.GOSSIP);
	}

	/**
	 * Starts disseminating a rumor, replacing any queued rumor about the same member. A
	 * crash with witnesses is broadcast first, and any other rumor is
	 * {@linkplain #enqueue queued}.
	 */
	void add(Rumor rumor) {
		if (isEven() && this.table.isTold(rumor.uri()) && this.obituaries.take(rumor)) {
			forget(about(rumor.uri()));
		}
		else {
			enqueue(rumor);
		}
	}

	/** Broadcasts a reported crash that this node is still verifying. */
	void broadcastUnverified(Rumor death) {
		if (isEven() && this.table.isTold(death.uri())) {
			this.obituaries.takeUnverified(death);
		}
	}

	/** Returns whether a broadcast of deaths is in progress, so that more may follow. */
	boolean isBroadcastingDeaths() {
		return this.obituaries.areOut();
	}

	/**
	 * Queues a rumor for gossip, unless the member's state is stale. The payload of a
	 * departed member is omitted, because after a rolling restart such payloads would
	 * fill packets for minutes.
	 */
	void enqueue(Rumor rumor) {
		if (!this.table.isTold(rumor.uri())) {
			return;
		}
		Pending before = about(rumor.uri());
		forget(before);
		this.added++;
		boolean even = isEven();
		Pending pending = new Pending((even && rumor.isGone()) ? rumor.withoutPayload() : rumor,
				even && rumor.timeToLive() <= 0, even ? -this.added : this.added);
		this.bySubject.put(rumor.uri(), pending);
		this.inOrder.add(pending);
		this.bytes += pending.bytes;
		while (this.bytes > MOST_BYTES && !this.inOrder.isEmpty()) {
			forget(this.inOrder.last());
		}
		if ((before != null) ? before.copies > 0 && before.rumor.status() != rumor.status()
				: rumor.isAlive() && this.obituaries.areOut()) {
			hurry();
		}
		wake();
	}

	/**
	 * Resets the TTL of a rumor in which a member reports its own return. After a pause,
	 * a member answers all its probers at once, so most of them receive the rumor with an
	 * expired TTL. With the lower retransmission limit for such rumors, some members
	 * would miss it.
	 */
	Rumor atFirstHand(Rumor rumor) {
		return isEven() ? rumor.withTimeToLive(initialTimeToLive(this.table.size())) : rumor;
	}

	/**
	 * Moves a rumor behind all rumors with the same transmission count. A rumor that does
	 * not fit now may never fit, and must not block the others.
	 */
	void postpone(Pending pending) {
		if (this.inOrder.remove(pending)) {
			pending.place = ++this.added;
			this.inOrder.add(pending);
		}
	}

	/** Removes a rumor from the queue. */
	void forget(@Nullable Pending pending) {
		if (pending != null && this.inOrder.remove(pending)) {
			removeFromMap(pending);
		}
	}

	private void removeFromMap(Pending pending) {
		this.bySubject.remove(pending.rumor.uri());
		this.bytes -= pending.bytes;
		if (this.bySubject.isEmpty()) {
			// Replace the map, because a HashMap never shrinks
			this.bySubject = new HashMap<>();
		}
	}

	void forgetAll(Predicate<Rumor> condition) {
		matching(condition).forEach(this::forget);
	}

	/** Returns the queued rumors that match a condition, in priority order. */
	List<Pending> matching(Predicate<Rumor> condition) {
		return this.inOrder.stream().filter((pending) -> condition.test(pending.rumor)).toList();
	}

	/** Removes the extension fields from all queued rumors. */
	void forgetSupplements() {
		this.inOrder.forEach((pending) -> pending.rumor = pending.rumor.with(Supplement.NONE));
	}

	@Nullable Pending about(MemberUri uri) {
		return this.bySubject.get(uri);
	}

	/**
	 * Returns the copy of a queued rumor to piggyback on a PING or an ACK. With the
	 * gossip extension, the TTL is clamped for the sake of members that obey it. A high
	 * TTL, such as that of a refutation in a large cluster, would make them send the
	 * rumor for minutes. A TTL of 0 would make them treat it as filler.
	 */
	Rumor copyOf(Rumor pending) {
		double left = pending.timeToLive() - 1;
		return pending
			.withTimeToLive(isEven() ? Math.max(1, Math.min(left, initialTimeToLive(this.table.size()))) : left);
	}

	/**
	 * Returns the copy of a queued rumor for a gossip-only packet. Its TTL is 1, because
	 * the gossip rounds already send it often enough. Members that obey the TTL forward
	 * it once.
	 */
	static Rumor lastCopyOf(Rumor pending) {
		return pending.withTimeToLive(1);
	}

	/**
	 * Counts one transmission of each rumor, and removes the rumors that reach their
	 * limit.
	 */
	void sent(Iterable<Pending> copied) {
		boolean even = isEven();
		int doublings = initialTimeToLive(this.table.size()) - 1;
		for (Pending pending : copied) {
			if (this.inOrder.remove(pending)) {
				if (even ? pending.countCopy(doublings) : pending.countDown()) {
					this.inOrder.add(pending);
				}
				else {
					removeFromMap(pending);
				}
			}
		}
	}

	/**
	 * Counts one transmission of each ALIVE rumor, because a peer with the same digest
	 * already knows them all. This drains large rumors, which stay queued so long that
	 * anti-entropy delivers them first.
	 */
	void heardByOneMore() {
		if (isEven() && !this.inOrder.isEmpty()) {
			sent(matching(Rumor::isAlive));
		}
	}

	/**
	 * Returns the TTL of a rumor that this node originates: ⌊log2(members)⌋ + 2.
	 * @param members the number of known members
	 */
	static int initialTimeToLive(int members) {
		return Integer.SIZE - Integer.numberOfLeadingZeros(Math.max(members, 1)) + 1;
	}

	/** Returns the TTL for states that this node learns by push-pull. */
	int timeToLiveOfFullState() {
		return isEven() ? 0 : initialTimeToLive(this.table.size());
	}

	int size() {
		return this.bySubject.size();
	}

	// Gossip rounds

	void begin() {
		this.running = true;
		this.dueNanos = this.scheduler.nanoTime();
		this.correctableNanos = this.dueNanos;
		wake();
	}

	/** Makes the next round due immediately, at most once per gossip period. */
	private void hurry() {
		long now = this.scheduler.nanoTime();
		if (now - this.correctableNanos >= 0) {
			this.correctableNanos = now + this.options.get().gossipPeriod().toNanos();
			this.dueNanos = now;
			this.nextRound.cancel();
		}
	}

	/** Schedules the next round if rumors are queued. */
	void wake() {
		if (this.running && !this.nextRound.isWaiting() && isEven() && size() > 0) {
			this.nextRound.in(Duration.ofNanos(Math.max(0, this.dueNanos - this.scheduler.nanoTime())), this::round);
		}
	}

	/** Returns whether a round is due and has not run yet because this node is busy. */
	boolean isDue() {
		return this.nextRound.isWaiting() && this.dueNanos - this.scheduler.nanoTime() <= 0;
	}

	/**
	 * Runs one gossip round. If there are no recipients, the rounds stop. The rumor about
	 * the next member that joins restarts them.
	 */
	private void round() {
		this.dueNanos = this.scheduler.nanoTime() + this.options.get().gossipPeriod().toNanos();
		List<Rumor> recipients = isEven() ? draw(RECIPIENTS, this.addresses.isAsking(), this::listens) : List.of();
		if (!recipients.isEmpty()) {
			recipients.forEach((recipient) -> gossip(recipient.uri()));
			wake();
		}
	}

	/**
	 * Selects random recipients.
	 * @param sparing whether to prefer members with validated addresses, because the
	 * message is urgent or because pending validations suggest overloaded members
	 */
	List<Rumor> draw(int count, boolean sparing, Predicate<Rumor> condition) {
		List<Rumor> valid = sparing
				? this.table.sample().some(count, condition.and((member) -> this.addresses.isValid(member.uri())))
				: List.of();
		return (valid.size() >= count) ? valid : this.table.sample().some(count, condition);
	}

	/**
	 * Returns whether a member may receive gossip. A dead member qualifies while the
	 * rumor of its death is queued, so that it can refute (memberlist: {@code
	 * GossipToTheDeadTime}).
	 */
	private boolean listens(Rumor member) {
		return !this.table.isSelf(member.uri())
				&& (!member.isGone() || (member.status() == MemberStatus.DEAD && about(member.uri()) != null));
	}

	/** Sends queued rumors to a member, starting with any rumor about that member. */
	void gossip(MemberUri to) {
		Load load = load(to);
		Pending opinion = about(to);
		if (opinion != null && this.health.mayTell(opinion.rumor)) {
			load.force(opinion, false);
		}
		List<Pending> misfits = addPending(load);
		if (!load.parcel.isEmpty()) {
			send(load);
			return;
		}
		// A rumor that does not fit into an empty packet can never be sent
		for (Pending misfit : misfits) {
			forget(misfit);
			this.events.observer().dropped(DropReason.TOO_LARGE);
		}
	}

	// Building packets

	/**
	 * Starts a gossip-only packet. Members without the gossip capability get a LEAVE
	 * message, whose rumors they accept from any sender.
	 */
	Load load(MemberUri to) {
		MemberUri self = this.table.selfUri();
		boolean capable = this.abilities.can(to, Ability.GOSSIP);
		return new Load(to, (rumors) -> capable ? new Message.Gossip(self, rumors) : new Message.Leave(self, rumors),
				Dissemination::lastCopyOf);
	}

	/** Starts a packet that carries piggybacked rumors. */
	Load load(MemberUri to, Function<List<Rumor>, Message> envelope) {
		return new Load(to, envelope, this::copyOf);
	}

	/**
	 * Fills a packet with queued rumors, and returns the rumors that did not fit and were
	 * postponed.
	 */
	List<Pending> addPending(Load load) {
		if (size() == 0 || isWasted(load)) {
			return List.of();
		}
		Set<MemberUri> told = load.subjects();
		List<Pending> misfits = new ArrayList<>();
		for (Pending pending : this.inOrder) {
			if (!told.contains(pending.rumor.uri()) && this.health.mayTell(pending.rumor) && !load.add(pending)) {
				misfits.add(pending);
			}
			if (misfits.size() == mostMisfits()) {
				break;
			}
		}
		misfits.forEach(this::postpone);
		return misfits;
	}

	int mostMisfits() {
		return this.table.isReference() ? 1 : MISFITS;
	}

	/** Sends a packet, and counts the transmission of its rumors. */
	SendResult send(Load load) {
		SendResult result = this.addresses.send(load.to, load.message());
		if (result == SendResult.SENT && !isWasted(load)) {
			sent(load.copied);
		}
		return result;
	}

	/**
	 * Returns whether a packet is addressed to this node and therefore spreads nothing.
	 * Only Tarantool's policy counts such a transmission.
	 */
	private boolean isWasted(Load load) {
		return this.table.isSelf(load.to) && isEven();
	}

	/** An outgoing packet that tracks which queued rumors it contains. */
	final class Load {

		private final MemberUri to;

		private final Parcel<Rumor> parcel;

		private final Function<List<Rumor>, Message> envelope;

		private final UnaryOperator<Rumor> copying;

		private final List<Pending> copied = new ArrayList<>();

		private Load(MemberUri to, Function<List<Rumor>, Message> envelope, UnaryOperator<Rumor> copying) {
			this.to = to;
			this.envelope = envelope;
			this.copying = copying;
			this.parcel = new Parcel<>(Dissemination.this.transport, Dissemination.this.options.get().maxPacketSize(),
					to, envelope.apply(List.of()), Dissemination.this.transport.format()::sizeOfRumor);
		}

		MemberUri to() {
			return this.to;
		}

		Parcel<Rumor> parcel() {
			return this.parcel;
		}

		private boolean add(Pending pending) {
			return this.parcel.add(this.copying.apply(pending.rumor)) && this.copied.add(pending);
		}

		boolean force(Pending pending, boolean withPayload) {
			Rumor copy = this.copying.apply(pending.rumor);
			return this.parcel.force(withPayload ? copy : copy.withoutPayload()) && this.copied.add(pending);
		}

		/**
		 * Returns the members that the packet already has rumors about, so that callers
		 * can avoid duplicates.
		 */
		Set<MemberUri> subjects() {
			Set<MemberUri> subjects = new HashSet<>();
			this.parcel.items().forEach((rumor) -> subjects.add(rumor.uri()));
			return subjects;
		}

		Message message() {
			return this.envelope.apply(this.parcel.items());
		}

	}

	/**
	 * A queued rumor. The fields that define its order may change only while it is
	 * outside the sorted set.
	 */
	static final class Pending implements Comparable<Pending> {

		/** Whether the rumor arrived with an expired TTL. */
		private final boolean old;

		private final int bytes;

		private Rumor rumor;

		private int copies;

		/** The unique position among the rumors with the same transmission count. */
		private long place;

		private Pending(Rumor rumor, boolean old, long place) {
			this.rumor = rumor;
			this.old = old;
			this.bytes = rumor.bytes();
			this.place = place;
		}

		Rumor rumor() {
			return this.rumor;
		}

		/**
		 * Counts a transmission, and returns whether the rumor is still below its limit
		 * of λ × ⌈log2(members + 1)⌉.
		 */
		private boolean countCopy(int doublings) {
			return ++this.copies < doublings * (this.old ? LAMBDA_OF_OLD_NEWS : LAMBDA);
		}

		/** Decrements the TTL, and returns whether the rumor should be sent again. */
		private boolean countDown() {
			this.rumor = this.rumor.withTimeToLive(this.rumor.timeToLive() - 1);
			return this.rumor.timeToLive() > 0;
		}

		@Override
		public int compareTo(Pending other) {
			if (this.old != other.old) {
				return this.old ? 1 : -1;
			}
			return (this.copies != other.copies) ? Integer.compare(this.copies, other.copies)
					: Long.compare(this.place, other.place);
		}

	}

}
