package io.membership.ownership;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

import org.jspecify.annotations.Nullable;

import io.membership.MemberUri;
import io.membership.message.Hash64;
import io.membership.swim.Cancellable;
import io.membership.swim.Environment;
import io.membership.swim.ProtocolState;
import io.membership.swim.SwimProtocol;

/**
 * Sends extra pings when the member list may be stale for longer than the handover delay,
 * which could give a key two owners. SWIM is deliberately slow in two cases: a node with
 * poor local health delays its suspicions, and retries of a missing seed back off. A node
 * that participates in a job therefore pings the following members twice per protocol
 * period:
 * <ul>
 * <li>The participants that it needs for its quorum. It starts such a check after a
 * failed probe, with poor local health, or if many members are suspect. Only members that
 * respond count, because only an ack proves that they receive this node's packets.</li>
 * <li>Its seeds, while all of them are down. A restarted seed knows no members, and must
 * learn about them before it claims all keys.</li>
 * </ul>
 * An unanswered ping never causes a suspicion, and a healthy cluster sends no extra
 * pings. Confined to the protocol thread.
 */
final class RollCall {

	private static final int CALLS_PER_PERIOD = 2;

	/**
	 * The number of ping rounds in one check. A member that responds in none of them does
	 * not count toward the quorum.
	 */
	private static final int CALLS = 4;

	/** Up to one suspect per this many members does not indicate a network partition. */
	private static final int MEMBERS_PER_SUSPECT = 16;

	/**
	 * The number of periods without an ack that triggers a check. It exceeds the gap that
	 * occurs when a node without extensions probes itself twice in a row.
	 */
	private static final double UNANSWERED_PERIODS = 3.25;

	/**
	 * The maximum number of members to ping. In a larger cluster, they serve as a sample.
	 */
	private static final int MOST_CALLED = 128;

	/**
	 * The number of pings per round after the quorum is lost. Each ack from the previous
	 * round allows this many additional pings.
	 */
	private static final int SLOW_START = 4;

	/**
	 * The number of participants that ping the seeds. One is not enough, because it may
	 * be slow or have different seeds.
	 */
	private static final int CALLERS_OF_SEEDS = 3;

	/**
	 * The delay after a seed responds. A seed that responds but stays missing is a member
	 * that advertises a different URI.
	 */
	private static final Duration PAUSE_AFTER_ANSWER = Duration.ofSeconds(30);

	private final SharedWork sharedWork;

	private final Environment environment;

	private final SwimProtocol protocol;

	private final Set<MemberUri> answered = new LinkedHashSet<>();

	/** The number of rounds in the current check, or 0 between checks. */
	private int calls;

	private long calledNanos;

	/** The number of members that have responded since the last round. */
	private int answers;

	private boolean hasProbeFailed;

	private int seedCalls;

	private long seedsDueNanos;

	private @Nullable Cancellable next;

	RollCall(SharedWork sharedWork, Environment environment, SwimProtocol protocol) {
		this.sharedWork = sharedWork;
		this.environment = environment;
		this.protocol = protocol;
		this.seedsDueNanos = environment.nanoTime();
	}

	/** Starts the timer when this node first participates in a job. */
	void begin() {
		if (this.next == null) {
			goOnLater();
		}
	}

	void probeFailed() {
		this.hasProbeFailed = true;
	}

	private void goOnLater() {
		Cancellable before = this.next;
		this.next = this.environment.schedule(Duration.ofNanos(this.sharedWork.handOverNanos() / CALLS_PER_PERIOD),
				this::goOn);
		if (before != null) {
			before.cancel();
		}
	}

	private void goOn() {
		goOnLater();
		if (this.calls > 0) {
			count();
		}
		if (this.calls > 0 || mayBeCutOff()) {
			callMembers();
		}
		callSeed();
	}

	private boolean mayBeCutOff() {
		return this.hasProbeFailed || probesSeldom() || areManyMissed()
				|| this.sharedWork.works().stream().anyMatch(Work::isUnanswered);
	}

	/**
	 * Returns whether local health has lengthened the protocol period, or no other member
	 * has acknowledged a probe for several periods.
	 */
	private boolean probesSeldom() {
		ProtocolState state = this.protocol.state();
		long period = this.sharedWork.handOverNanos();
		return state.periodNanos() > period
				|| this.environment.nanoTime() - state.answeredNanos() > UNANSWERED_PERIODS * period;
	}

	/**
	 * Returns whether many candidates are suspect. This reveals a partition even if this
	 * node happens to probe only members on its own side.
	 */
	private boolean areManyMissed() {
		Candidate[] candidates = this.sharedWork.candidates();
		int suspects = 0;
		for (Candidate candidate : candidates) {
			suspects += (candidate.presence() == Candidate.Presence.SUSPECTED) ? 1 : 0;
		}
		return suspects > candidates.length / MEMBERS_PER_SUSPECT;
	}

	private void count() {
		for (Work work : this.sharedWork.works()) {
			if (roll(work).lacking() <= 0) {
				work.answered(this.calledNanos);
			}
			else if (this.calls == CALLS) {
				work.unanswered();
			}
		}
		this.calls %= CALLS;
	}

	/**
	 * Sends one round of pings. The first round pings only as many members as the quorum
	 * needs, and later rounds ping all members that have not responded. A node that has
	 * lost its quorum owns no keys and is not in a hurry, so it uses a slow start in case
	 * the network is congested.
	 */
	private void callMembers() {
		if (this.calls++ == 0) {
			this.hasProbeFailed = false;
			this.answered.clear();
		}
		this.calledNanos = this.environment.nanoTime();
		Set<MemberUri> called = new HashSet<>();
		for (Work work : this.sharedWork.works()) {
			Roll roll = roll(work);
			if (roll.lacking() > 0 && roll.lacking() <= roll.silent().size()) {
				long most = (this.calls == 1) ? roll.lacking() : MOST_CALLED;
				if (work.isUnanswered()) {
					most = Math.min(most, SLOW_START * (1L + this.answers));
					Collections.rotate(roll.silent(), this.environment.random().nextInt(roll.silent().size()));
				}
				roll.silent().stream().limit(most).filter(called::add).forEach(this::call);
			}
		}
		this.answers = 0;
	}

	/**
	 * Pings a member directly, and in later rounds also indirectly. A member that is
	 * reachable only indirectly is still alive and counts toward the quorum.
	 */
	private void call(MemberUri member) {
		Runnable whenAnswered = () -> this.answers += this.answered.add(member) ? 1 : 0;
		this.protocol.call(member, member, whenAnswered);
		if (this.calls > CALLS / 2 && !this.answered.isEmpty()) {
			int helper = this.environment.random().nextInt(this.answered.size());
			this.protocol.call(member, List.copyOf(this.answered).get(helper), whenAnswered);
		}
	}

	/**
	 * Computes the progress of the check for one job. Each node orders the members
	 * differently, which spreads the pings across the cluster.
	 */
	private Roll roll(Work work) {
		long needed = work.othersNeeded();
		if (needed <= 0) {
			return new Roll(List.of(), 0);
		}
		long self = Rendezvous.member(this.sharedWork.self());
		List<Candidate> others = work.others();
		List<MemberUri> silent = new ArrayList<>(others.stream()
			.sorted(Comparator.comparingLong((other) -> Hash64.fold(other.hash(), self)))
			.limit(MOST_CALLED)
			.map(Candidate::uri)
			.toList());
		if (others.size() > MOST_CALLED) {
			needed = (needed * MOST_CALLED + others.size() - 1) / others.size();
		}
		int listed = silent.size();
		silent.removeAll(this.answered);
		return new Roll(silent, needed - (listed - silent.size()));
	}

	/**
	 * Pings one missing seed per round, in round-robin order. That is fast enough,
	 * because a restarted node with several seeds waits for the other seeds before it
	 * claims keys.
	 */
	private void callSeed() {
		List<MemberUri> seeds = this.protocol.lostSeeds();
		long now = this.environment.nanoTime();
		if (seeds.isEmpty()) {
			this.seedsDueNanos = now;
		}
		else if (now - this.seedsDueNanos >= 0 && isCallerOfSeeds()) {
			MemberUri seed = seeds.get(Math.floorMod(this.seedCalls++, seeds.size()));
			this.protocol.call(seed, seed, () -> this.seedsDueNanos = now + PAUSE_AFTER_ANSWER.toNanos());
		}
	}

	private boolean isCallerOfSeeds() {
		long self = Rendezvous.member(this.sharedWork.self());
		boolean takesPart = false;
		int before = 0;
		for (Candidate candidate : this.sharedWork.candidates()) {
			takesPart |= candidate.hash() == self;
			before += (candidate.presence() == Candidate.Presence.THERE && candidate.hash() < self) ? 1 : 0;
		}
		return takesPart && before < CALLERS_OF_SEEDS;
	}

	/**
	 * The progress of the quorum check for one job.
	 *
	 * @param silent the participants that have not responded
	 * @param lacking the number of acks that are still needed
	 */
	private record Roll(List<MemberUri> silent, long lacking) {
	}

}
