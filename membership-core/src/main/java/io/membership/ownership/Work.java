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
 * One kind of work that members share. Thread-safe.
 */
final class Work implements Ownership {

	private final SharedWork sharedWork;

	private final long hash;

	private final int id;

	private volatile int minimumMembers = 1;

	/** With which weight this node takes part, 0 if it does not. */
	private volatile int weight;

	/** Since when the others can know that. */
	private volatile long sinceNanos;

	/** Whether too few answered the last {@link RollCall}. */
	private volatile boolean unanswered;

	private final List<OwnershipListener> listeners = new CopyOnWriteArrayList<>();

	/** The {@link #division} that all listeners know, if there is one. */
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

	/** Whether it takes part, and is alive. */
	private boolean isThere(Candidate candidate) {
		return candidate.presence() == Candidate.Presence.THERE && candidate.shares().weight(this.id) > 0;
	}

	@Override
	public Optional<MemberUri> owner(String key) {
		Candidate winner = winner(key);
		return (winner != null) ? winner.itself() : Optional.empty();
	}

	/** Returns the owner, or {@code null} if there is none at the moment. */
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

	/** Whether it owns the keys that it wins, or nobody does for a moment. */
	private boolean ownsItsShare(Candidate winner, long now, long handOver) {
		return winner.presence() != Candidate.Presence.GONE
				&& (!this.sharedWork.isMyself(winner) || isReady(winner, now, handOver));
	}

	/** Whether it is one of those of whom a minimum must be there. */
	private boolean isPresent(Candidate candidate, long now, long handOver) {
		return candidate.isSettled(now, handOver) || this.sharedWork.isMyself(candidate);
	}

	/** Whether the others can know that this node is there, and takes part. */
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

	/** Returns how many have to answer this node for it to own anything. */
	int othersNeeded() {
		return (this.weight > 0) ? Math.max(1, this.minimumMembers) - 1 : 0;
	}

	/** Returns who else takes part, and is alive. */
	List<Candidate> others() {
		return Arrays.stream(this.sharedWork.candidates())
			.filter((candidate) -> isThere(candidate) && !this.sharedWork.isMyself(candidate))
			.toList();
	}

	/** Takes in that too few answer. */
	void unanswered() {
		this.unanswered = true;
	}

	/** Takes in that enough answer. If they did not before, others may own its keys. */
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

	/** See {@link SharedWork#checkOwners}. */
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
	 * Sums up who owns what: as long as this number is the same, each key has the same
	 * owner. While too few members take part, another one tells who they are.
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
	 * The other members' part of the {@link #division}, which is asked for after each
	 * datagram. It holds until a candidate changes or a hand-over ends.
	 */
	@SuppressWarnings("ArrayRecordComponent") // Only its identity counts
	private record Tally(Candidate[] of, long handOver, long untilNanos, long sum, int present,
			@Nullable Candidate myself) {
	}

}
