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
 * The rumors that are still worth passing on, at most one about each member. Every copy
 * that is sent, to whomever, counts.
 * <p>
 * As the reference does it, a copy uses up one unit of a rumor's time to live, and a
 * rumor is sent at least once, the oldest first ({@code events.lua}). With
 * {@link MembershipExtension#GOSSIP} each node sends each rumor equally often, whatever
 * time to live it arrived with, the least sent first and the newest first among equals
 * (SWIM §4.1). Where copies multiply only as their times to live say, a quarter of a
 * large mesh never hears of a rumor. The option may change at any time: what is pending
 * then keeps its place and ends by the other rule.
 * <p>
 * Rumors ride on probes. With that extension they also go to a few random members in each
 * round, for as long as there are any (memberlist: {@code GossipInterval}). News after
 * silence are told at once, and so are corrections: a refutation has to overtake the
 * suspicion. A busy node collects what it hears until its next round.
 */
final class Dissemination {

	/** How many copies for each doubling of the mesh (SWIM §4.1: λ). */
	private static final int LAMBDA = 3;

	/**
	 * The same for what nobody passes on any more: filler, and full state. Nearly always
	 * everybody else knows it, and a node that joins 1,000 members must not tell them 30
	 * times of each other. Where it is news after all, as when two meshes find each
	 * other, the first one to whom it is news sends it as often as any other rumor.
	 * Measured: with 3 copies at any size two meshes of 50 took up to 6 s to merge, where
	 * with this or with more they took 1 s.
	 */
	private static final int LAMBDA_OF_OLD_NEWS = 1;

	/** Beyond that the last in the order give way; comparisons of views tell them. */
	static final int MOST_BYTES = 8 << 20;

	static final int RECIPIENTS = 3;

	/** How many rumors may be too large before a datagram counts as full. */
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

	/** When the next round may be. */
	private long dueNanos;

	/** When a correction need not wait for that. */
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

	// What is pending

	/** Whether all rumors are sent equally often. */
	boolean isEven() {
		return this.options.get().uses(MembershipExtension.GOSSIP);
	}

	/**
	 * Passes a rumor on from now on, instead of any older one about the same member, if
	 * others may hear of that one at all. Nobody needs the payload of who is gone: after
	 * a rolling restart those of all former members would fill datagrams for minutes.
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

	/** Leaves a rumor to gossip. */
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
	 * Returns how to pass on that a member is back, which told this node itself. It tells
	 * so many at once when it goes on after a pause, all who probe it, that most of them
	 * hear it as old news. If they passed it on as such, others would miss it.
	 */
	Rumor atFirstHand(Rumor rumor) {
		return isEven() ? rumor.withTimeToLive(initialTimeToLive(this.table.size())) : rumor;
	}

	/**
	 * Lets all others that were sent as often go first: a rumor that does not fit now may
	 * never fit, and must not hold them up.
	 */
	void postpone(Pending pending) {
		if (this.inOrder.remove(pending)) {
			pending.place = ++this.added;
			this.inOrder.add(pending);
		}
	}

	/** Passes a rumor on no more. */
	void forget(@Nullable Pending pending) {
		if (pending != null && this.inOrder.remove(pending)) {
			removeFromMap(pending);
		}
	}

	private void removeFromMap(Pending pending) {
		this.bySubject.remove(pending.rumor.uri());
		this.bytes -= pending.bytes;
		if (this.bySubject.isEmpty()) {
			// A map never gives back the room that it took
			this.bySubject = new HashMap<>();
		}
	}

	void forgetAll(Predicate<Rumor> condition) {
		matching(condition).forEach(this::forget);
	}

	/** Returns pending rumors in their order. */
	List<Pending> matching(Predicate<Rumor> condition) {
		return this.inOrder.stream().filter((pending) -> condition.test(pending.rumor)).toList();
	}

	/** Passes on no more than the reference would. */
	void forgetSupplements() {
		this.inOrder.forEach((pending) -> pending.rumor = pending.rumor.with(Supplement.NONE));
	}

	@Nullable Pending about(MemberUri uri) {
		return this.bySubject.get(uri);
	}

	/**
	 * Returns a pending rumor as it is written into a PING or an ACK. Those who obey the
	 * time to live shall neither send it for minutes, as they would a refutation in a
	 * large mesh, nor take it for filler.
	 */
	Rumor copyOf(Rumor pending) {
		double left = pending.timeToLive() - 1;
		return pending
			.withTimeToLive(isEven() ? Math.max(1, Math.min(left, initialTimeToLive(this.table.size()))) : left);
	}

	/**
	 * Returns a pending rumor as it is written into a datagram of nothing but rumors,
	 * which is sent often enough by those who send such. Those who obey the time to live
	 * pass it on once.
	 */
	static Rumor lastCopyOf(Rumor pending) {
		return pending.withTimeToLive(1);
	}

	/** Notes that a copy was sent of each of these. */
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
	 * Notes that somebody sees the mesh as this node does, and so knows all that is to be
	 * told of the living. Each such rumor counts as sent once more: large ones wait for
	 * their turn so long that everybody knows them from a comparison of views by then.
	 */
	void heardByOneMore() {
		if (isEven() && !this.inOrder.isEmpty()) {
			sent(matching(Rumor::isAlive));
		}
	}

	/**
	 * Returns the time to live of a rumor that this node starts: ⌊log2(members)⌋ + 2.
	 * @param members how many members are known
	 */
	static int initialTimeToLive(int members) {
		return Integer.SIZE - Integer.numberOfLeadingZeros(Math.max(members, 1)) + 1;
	}

	/** Returns the time to live of what this node learns from full state. */
	int timeToLiveOfFullState() {
		return isEven() ? 0 : initialTimeToLive(this.table.size());
	}

	int size() {
		return this.bySubject.size();
	}

	// Rounds of gossip

	void begin() {
		this.running = true;
		this.dueNanos = this.scheduler.nanoTime();
		this.correctableNanos = this.dueNanos;
		wake();
	}

	/** The next round is now, unless there was such a one less than a period ago. */
	private void hurry() {
		long now = this.scheduler.nanoTime();
		if (now - this.correctableNanos >= 0) {
			this.correctableNanos = now + this.options.get().gossipPeriod().toNanos();
			this.dueNanos = now;
			this.nextRound.cancel();
		}
	}

	/** Goes on if there is something to say. */
	void wake() {
		if (this.running && !this.nextRound.isWaiting() && isEven() && size() > 0) {
			this.nextRound.in(Duration.ofNanos(Math.max(0, this.dueNanos - this.scheduler.nanoTime())), this::round);
		}
	}

	/** Whether rumors would be on their way already if this node was not so busy. */
	boolean isDue() {
		return this.nextRound.isWaiting() && this.dueNanos - this.scheduler.nanoTime() <= 0;
	}

	/** Whoever is alone waits until somebody comes, which is news in itself. */
	private void round() {
		this.dueNanos = this.scheduler.nanoTime() + this.options.get().gossipPeriod().toNanos();
		List<Rumor> recipients = isEven() ? draw(RECIPIENTS, this.addresses.isAsking(), this::listens) : List.of();
		if (!recipients.isEmpty()) {
			recipients.forEach((recipient) -> gossip(recipient.uri()));
			wake();
		}
	}

	/**
	 * Draws recipients.
	 * @param sparing whether to prefer those that need not be asked for their address: if
	 * it is urgent, or others have yet to answer, which may be overloaded
	 */
	List<Rumor> draw(int count, boolean sparing, Predicate<Rumor> condition) {
		List<Rumor> valid = sparing
				? this.table.sample().some(count, condition.and((member) -> this.addresses.isValid(member.uri())))
				: List.of();
		return (valid.size() >= count) ? valid : this.table.sample().some(count, condition);
	}

	/**
	 * Who has just been declared dead shall hear of it, so that it can refute, for as
	 * long as others hear of it (memberlist: {@code GossipToTheDeadTime}).
	 */
	private boolean listens(Rumor member) {
		return !this.table.isSelf(member.uri())
				&& (!member.isGone() || (member.status() == MemberStatus.DEAD && about(member.uri()) != null));
	}

	/** Sends pending rumors, first the one that the recipient can refute. */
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
		// What does not even fit such a datagram never will
		for (Pending misfit : misfits) {
			forget(misfit);
			this.events.observer().dropped(DropReason.TOO_LARGE);
		}
	}

	// Into datagrams

	/**
	 * Begins a datagram of nothing but rumors. Whoever does not know GOSSIP takes those
	 * of a LEAVE from anybody.
	 */
	Load load(MemberUri to) {
		MemberUri self = this.table.selfUri();
		boolean capable = this.abilities.can(to, Ability.GOSSIP);
		return new Load(to, (rumors) -> capable ? new Message.Gossip(self, rumors) : new Message.Leave(self, rumors),
				Dissemination::lastCopyOf);
	}

	/** Begins a datagram on which rumors ride. */
	Load load(MemberUri to, Function<List<Rumor>, Message> envelope) {
		return new Load(to, envelope, this::copyOf);
	}

	/** Fills a datagram, and returns those that were tried in vain and postponed. */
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

	/** Sends a datagram, and counts the copies in it. */
	SendResult send(Load load) {
		SendResult result = this.addresses.send(load.to, load.message());
		if (result == SendResult.SENT && !isWasted(load)) {
			sent(load.copied);
		}
		return result;
	}

	/** What this node tells itself counts for the reference only. */
	private boolean isWasted(Load load) {
		return this.table.isSelf(load.to) && isEven();
	}

	/** A parcel of rumors that knows which of them are copies of pending ones. */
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

		/** Returns of whom it tells: nobody shall be in it twice. */
		Set<MemberUri> subjects() {
			Set<MemberUri> subjects = new HashSet<>();
			this.parcel.items().forEach((rumor) -> subjects.add(rumor.uri()));
			return subjects;
		}

		Message message() {
			return this.envelope.apply(this.parcel.items());
		}

	}

	/** A rumor that waits. What orders it changes only while it is out of the order. */
	static final class Pending implements Comparable<Pending> {

		/** Whether it was passed on by nobody when it arrived. */
		private final boolean old;

		private final int bytes;

		private Rumor rumor;

		private int copies;

		/** Its place among those that were sent as often; no two have the same. */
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

		/** Returns whether to send it again: λ times ⌈log2(members + 1)⌉ in all. */
		private boolean countCopy(int doublings) {
			return ++this.copies < doublings * (this.old ? LAMBDA_OF_OLD_NEWS : LAMBDA);
		}

		/** The same by its time to live. */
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
