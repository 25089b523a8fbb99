package io.membership.ownership;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

import io.membership.MemberUri;
import io.membership.Ownership;
import io.membership.OwnershipListener;
import io.membership.message.Hash64;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Ownership} of one job. It selects owners with rendezvous hashing, and
 * applies the quorum and the handover delay (one protocol period in which a moving key
 * has no owner). Thread-safe.
 */
final class Work implements Ownership {

	private final SharedWork sharedWork;

	private final long hash;

	private final int id;

	private volatile int minimumMembers = 1;

	/** This node's weight, or 0 if it does not participate. */
	private volatile int weight;

	/** The time at which this node announced its weight or regained its quorum. */
	private volatile long sinceNanos;

	/** Whether too few members responded to the last check by {@link RollCall}. */
	private volatile boolean unanswered;

	private final List<OwnershipListener> listeners = new CopyOnWriteArrayList<>();

	/**
	 * The {@link #division} that listeners were last notified of, or {@code null} to
	 * force a notification.
	 */
	private final AtomicReference<@Nullable Long> known = new AtomicReference<>();

	private volatile @Nullable Tally tally;

	Work(SharedWork sharedWork, String name) {
		this.sharedWork = sharedWork;
		this.hash = Hash64.of(name);
		this.id = Shares.id(this.hash);
	}

	@Override
	public boolean isMine(String key) {
		Candidate winner = winner(key);
		return winner != null && this.sharedWork.isMyself(winner);
	}

	@Override
	public boolean isSettled() {
		long now = this.sharedWork.nanoTime();
		long handOver = this.sharedWork.handOverNanos();
		int there = 0;
		int present = 0;
		for (Candidate candidate : this.sharedWork.candidates()) {
			if (isThere(candidate)) {
				if (!ownsItsShare(candidate, now, handOver)) {
					return false;
				}
				there++;
				present += isPresent(candidate, now, handOver) ? 1 : 0;
			}
		}
		return this.sharedWork.isAware(now, handOver)
				&& (present >= this.minimumMembers || there < this.minimumMembers);
	}

	/** Returns whether the candidate is alive and participates in this job. */
	private boolean isThere(Candidate candidate) {
		return candidate.presence() == Candidate.Presence.THERE && candidate.shares().weight(this.id) > 0;
	}

	@Override
	public Optional<MemberUri> owner(String key) {
		Candidate winner = winner(key);
		return (winner != null) ? winner.itself() : Optional.empty();
	}

	/** Returns the owner of a key, or {@code null} if it currently has none. */
	private @Nullable Candidate winner(String key) {
		long now = this.sharedWork.nanoTime();
		long handOver = this.sharedWork.handOverNanos();
		long hashedKey = Rendezvous.key(this.hash, key);
		Candidate winner = null;
		long highest = 0;
		int settled = 0;
		for (Candidate candidate : this.sharedWork.candidates()) {
			int weight = candidate.shares().weight(this.id);
			if (weight > 0 && candidate.mayOwn(now, handOver)) {
				long drawn = Rendezvous.draw(candidate.hash(), weight, hashedKey);
				if (winner == null || Long.compareUnsigned(drawn, highest) > 0) {
					winner = candidate;
					highest = drawn;
				}
				settled += isPresent(candidate, now, handOver) ? 1 : 0;
			}
		}
		return (winner != null && areEnough(settled) && ownsItsShare(winner, now, handOver)) ? winner : null;
	}

	private boolean areEnough(int present) {
		return present >= this.minimumMembers && !(this.unanswered && othersNeeded() > 0);
	}

	/**
	 * Returns whether the candidate may own the keys for which it has the highest score.
	 * Otherwise those keys temporarily have no owner.
	 */
	private boolean ownsItsShare(Candidate winner, long now, long handOver) {
		return winner.presence() != Candidate.Presence.GONE
				&& (!this.sharedWork.isMyself(winner) || isReady(winner, now, handOver));
	}

	/** Returns whether the candidate counts toward the quorum. */
	private boolean isPresent(Candidate candidate, long now, long handOver) {
		return candidate.isSettled(now, handOver) || this.sharedWork.isMyself(candidate);
	}

	/**
	 * Returns whether other members have had time to learn that this node is alive and
	 * participates.
	 */
	private boolean isReady(Candidate myself, long now, long handOver) {
		return this.weight > 0 && now - this.sinceNanos >= handOver && myself.isSettled(now, handOver)
				&& this.sharedWork.isAware(now, handOver);
	}

	@Override
	public List<MemberUri> owners(String key, int count) {
		long hashedKey = Rendezvous.key(this.hash, key);
		record Draw(MemberUri member, long number) {
		}
		List<Draw> draws = new ArrayList<>();
		for (Candidate candidate : this.sharedWork.candidates()) {
			int weight = candidate.shares().weight(this.id);
			if (weight > 0 && candidate.presence() != Candidate.Presence.GONE) {
				draws.add(new Draw(candidate.uri(), Rendezvous.draw(candidate.hash(), weight, hashedKey)));
			}
		}
		Comparator<Draw> lowestFirst = (one, other) -> Long.compareUnsigned(one.number, other.number);
		return draws.stream().sorted(lowestFirst.reversed()).limit(count).map(Draw::member).toList();
	}

	@Override
	public void takePart(int weight) {
		if (weight < 1 || weight > MAX_WEIGHT) {
			throw new IllegalArgumentException("Weight " + weight + " is not in the range 1 to " + MAX_WEIGHT);
		}
		synchronized (this) {
			if (weight != this.weight || !this.sharedWork.isShared(this.id, weight)) {
				this.sinceNanos = this.sharedWork.nanoTime();
				this.sharedWork.share(this.id, weight);
				this.weight = weight;
			}
		}
	}

	@Override
	public synchronized void withdraw() {
		if (this.weight > 0) {
			this.weight = 0;
			this.sharedWork.share(this.id, 0);
		}
	}

	@Override
	public void setMinimumMembers(int minimum) {
		this.minimumMembers = minimum;
	}

	/** Returns the number of other participants that must respond for the quorum. */
	int othersNeeded() {
		return (this.weight > 0) ? Math.max(1, this.minimumMembers) - 1 : 0;
	}

	/** Returns the other participants that are alive. */
	List<Candidate> others() {
		return Arrays.stream(this.sharedWork.candidates())
			.filter((candidate) -> isThere(candidate) && !this.sharedWork.isMyself(candidate))
			.toList();
	}

	/** Records that too few participants responded. */
	void unanswered() {
		this.unanswered = true;
	}

	/**
	 * Records that enough participants responded. If the quorum was lost before, the
	 * handover delay restarts, because other members may own this node's keys.
	 */
	void answered(long calledNanos) {
		if (this.unanswered && othersNeeded() > 0 && calledNanos - this.sinceNanos > 0) {
			this.sinceNanos = calledNanos;
		}
		this.unanswered = false;
	}

	boolean isUnanswered() {
		return this.unanswered;
	}

	@Override
	public void addListener(OwnershipListener listener) {
		if (!isHeardBy(listener)) {
			this.listeners.add(listener);
			this.known.set(null);
		}
	}

	@Override
	public void removeListener(OwnershipListener listener) {
		this.listeners.remove(listener);
	}

	boolean isHeardBy(OwnershipListener listener) {
		return this.listeners.contains(listener);
	}

	/**
	 * Notifies the listeners if the owners may have changed, and returns whether it did.
	 */
	boolean checkOwners(Consumer<Runnable> caller) {
		if (this.listeners.isEmpty()) {
			return false;
		}
		Long division = division();
		boolean isNews = !division.equals(this.known.getAndSet(division));
		if (isNews) {
			this.listeners.forEach((listener) -> caller.accept(new Notice(this, listener)));
		}
		return isNews;
	}

	/**
	 * Returns a hash of the current key assignment. While this hash is unchanged, every
	 * key keeps its owner. Without a quorum the hash is inverted, so it still changes
	 * with the set of participants.
	 */
	private long division() {
		long now = this.sharedWork.nanoTime();
		long handOver = this.sharedWork.handOverNanos();
		Candidate[] candidates = this.sharedWork.candidates();
		Tally others = this.tally;
		if (others == null || others.of != candidates || others.handOver != handOver || now - others.untilNanos >= 0) {
			others = tally(candidates, now, handOver);
			this.tally = others;
		}
		Candidate myself = others.myself;
		long sum = others.sum + ((myself != null) ? term(myself, now, handOver) : 0);
		return areEnough(others.present) ? sum : ~sum;
	}

	private Tally tally(Candidate[] candidates, long now, long handOver) {
		MemberUri self = this.sharedWork.self();
		Candidate myself = null;
		long sum = 0;
		int present = 0;
		long lasts = Long.MAX_VALUE / 2;
		for (Candidate candidate : candidates) {
			if (candidate.shares().weight(this.id) > 0 && candidate.mayOwn(now, handOver)) {
				if (candidate.uri().equals(self)) {
					myself = candidate;
				}
				else {
					sum += term(candidate, now, handOver);
				}
				present += isPresent(candidate, now, handOver) ? 1 : 0;
				long unsettled = candidate.sinceNanos() + handOver - now;
				lasts = (unsettled > 0) ? Math.min(lasts, unsettled) : lasts;
			}
		}
		return new Tally(candidates, handOver, now + lasts, sum, present, myself);
	}

	private long term(Candidate candidate, long now, long handOver) {
		int weight = candidate.shares().weight(this.id);
		return Hash64.fold(candidate.hash(), ownsItsShare(candidate, now, handOver) ? weight : -weight);
	}

	/**
	 * The other members' contribution to {@link #division}, which is cached because the
	 * hash is checked after every packet. It is valid until a candidate changes or a
	 * handover delay ends.
	 */
	@SuppressWarnings("ArrayRecordComponent") // The array is compared only by identity
	private record Tally(Candidate[] of, long handOver, long untilNanos, long sum, int present,
			@Nullable Candidate myself) {
	}

}
