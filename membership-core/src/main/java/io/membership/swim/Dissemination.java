package io.membership.swim;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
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
 */
final class Dissemination extends Part {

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

	/** What a map of more rumors than these takes is given back when it is empty. */
	private static final int FEW = 64;

	/** Beyond that the last in the order give way; comparisons of views tell them. */
	static final int MOST_BYTES = 8 << 20;

	private Map<MemberUri, PendingRumor> bySubject = new HashMap<>();

	/** How many rumors the map held at most. */
	private int mostAtOnce;

	private final TreeSet<PendingRumor> inOrder = new TreeSet<>();

	private Runnable onNews = () -> {
	};

	private Runnable onCorrection = () -> {
	};

	private long added;

	private long bytes;

	Dissemination(Context context) {
		super(context);
	}

	/** Tells somebody of each rumor that is added from now on. */
	void whenAdded(Runnable listener) {
		this.onNews = listener;
	}

	/**
	 * Tells somebody, before that, of each rumor that contradicts what others were told.
	 */
	void whenCorrected(Runnable listener) {
		this.onCorrection = listener;
	}

	/** Whether all rumors are sent equally often. */
	boolean isEven() {
		return options().uses(MembershipExtension.GOSSIP);
	}

	/**
	 * Passes a rumor on from now on, instead of any older one about the same member, if
	 * others may hear of that one at all.
	 */
	void add(Rumor rumor) {
		if (!this.table.isTold(rumor.uri())) {
			return;
		}
		PendingRumor before = this.bySubject.get(rumor.uri());
		if (before != null) {
			this.inOrder.remove(before);
			this.bytes -= before.bytes();
		}
		this.added++;
		boolean even = isEven();
		PendingRumor pending = new PendingRumor((even && isGone(rumor)) ? rumor.withoutPayload() : rumor,
				even && rumor.timeToLive() <= 0, even ? -this.added : this.added);
		this.bySubject.put(rumor.uri(), pending);
		this.mostAtOnce = Math.max(this.mostAtOnce, this.bySubject.size());
		this.inOrder.add(pending);
		this.bytes += pending.bytes();
		while (this.bytes > MOST_BYTES && !this.inOrder.isEmpty()) {
			forget(this.inOrder.last());
		}
		if (before != null && before.isContradictedBy(rumor)) {
			this.onCorrection.run();
		}
		this.onNews.run();
	}

	/**
	 * Passes on that a member is back, which told this node itself. It tells so many at
	 * once when it goes on after a pause, all who probe it, that most of them hear it as
	 * old news. If they passed it on as such, others would miss it.
	 */
	void addAtFirstHand(Rumor rumor) {
		add(isEven() ? rumor.withTimeToLive(initialTimeToLive(this.table.size())) : rumor);
	}

	/**
	 * Nobody needs the payload of who is gone. After a rolling restart those of all
	 * former members would fill datagrams for minutes.
	 */
	private static boolean isGone(Rumor rumor) {
		return rumor.status().compareTo(MemberStatus.DEAD) >= 0;
	}

	/**
	 * Lets all others that were sent as often go first: a rumor that does not fit now may
	 * never fit, and must not hold them up.
	 */
	void postpone(PendingRumor pending) {
		if (this.inOrder.remove(pending)) {
			this.added++;
			pending.setPlace(this.added);
			this.inOrder.add(pending);
		}
	}

	/** Passes a rumor on no more. */
	void forget(PendingRumor pending) {
		if (this.inOrder.remove(pending)) {
			removeFromMap(pending);
		}
	}

	private void removeFromMap(PendingRumor pending) {
		this.bySubject.remove(pending.rumor().uri());
		this.bytes -= pending.bytes();
		if (this.bySubject.isEmpty() && this.mostAtOnce > FEW) {
			this.bySubject = new HashMap<>();
			this.mostAtOnce = 0;
		}
	}

	/** Forgets the rumors about all others. */
	void keepOnly(Predicate<MemberUri> members) {
		this.inOrder.stream().filter((pending) -> !members.test(pending.rumor().uri())).toList().forEach(this::forget);
	}

	/** Passes no suspicion on any more. */
	void forgetSuspicions() {
		List.copyOf(this.inOrder)
			.stream()
			.filter((pending) -> pending.rumor().status() == MemberStatus.SUSPECT)
			.forEach(this::forget);
	}

	/** Passes on no more than the reference would. */
	void forgetSupplements() {
		this.inOrder.forEach((pending) -> pending.setRumor(pending.rumor().with(Supplement.NONE)));
	}

	@Nullable PendingRumor about(MemberUri uri) {
		return this.bySubject.get(uri);
	}

	/** Returns all pending rumors in their order. Not to be kept over a change. */
	Iterable<PendingRumor> pending() {
		return this.inOrder;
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
	void sent(Iterable<PendingRumor> copied) {
		boolean even = isEven();
		int doublings = floorLog2(Math.max(this.table.size(), 1)) + 1;
		for (PendingRumor pending : copied) {
			if (this.inOrder.remove(pending)) {
				if (even ? countCopy(pending, doublings) : countDown(pending)) {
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
			sent(this.inOrder.stream().filter((pending) -> pending.rumor().isAlive()).toList());
		}
	}

	/**
	 * Returns whether a rumor is to be sent again: λ times ⌈log2(members + 1)⌉ in all.
	 */
	private static boolean countCopy(PendingRumor pending, int doublings) {
		pending.sentOnceMore();
		return pending.copies() < doublings * (pending.isOld() ? LAMBDA_OF_OLD_NEWS : LAMBDA);
	}

	private static boolean countDown(PendingRumor pending) {
		Rumor rumor = pending.rumor();
		pending.setRumor(rumor.withTimeToLive(rumor.timeToLive() - 1));
		return pending.rumor().timeToLive() > 0;
	}

	/**
	 * Returns the time to live of a rumor that this node starts.
	 * @param members how many members are known
	 */
	static int initialTimeToLive(int members) {
		return floorLog2(Math.max(members, 1)) + 2;
	}

	/** Returns the time to live of what this node learns from full state. */
	int timeToLiveOfFullState() {
		return isEven() ? 0 : initialTimeToLive(this.table.size());
	}

	private static int floorLog2(int value) {
		return Integer.SIZE - 1 - Integer.numberOfLeadingZeros(value);
	}

	int size() {
		return this.bySubject.size();
	}

}
