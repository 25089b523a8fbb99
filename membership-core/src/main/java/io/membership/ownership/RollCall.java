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
 * Asks where the view may be wrong for longer than a hand-over takes. The protocol is
 * patient on purpose: a node in bad health is slow to give others up, and a seed that
 * stays away is greeted less and less. Owners cannot wait for that, so whoever takes part
 * in work calls, twice in each period:
 * <ul>
 * <li>those who make up its minimum, after a probe failed, and while it is in bad health
 * or many others. Only who answers counts, because only that shows that this node is
 * heard.</li>
 * <li>its seeds, while all of them are gone. One that comes back knows nobody, and has to
 * hear of the others before it owns everything.</li>
 * </ul>
 * Nobody is blamed for silence, and nothing is sent while all is well. Owned by the
 * protocol's thread.
 */
final class RollCall {

	private static final int CALLS_PER_PERIOD = 2;

	/** Who is silent after so many calls does not count. */
	private static final int CALLS = 4;

	/** One suspect among so many is no sign of a divided network. */
	private static final int MEMBERS_PER_SUSPECT = 16;

	/** More than when a node without extensions probes itself twice in a row. */
	private static final double UNANSWERED_PERIODS = 3.25;

	/** Among more members, so many stand for all. */
	private static final int MOST_CALLED = 128;

	/**
	 * Who has stopped calls so many, and as many more for each answer to its last call.
	 */
	private static final int SLOW_START = 4;

	/** So many members call the seeds for all: one may be slow, or have other seeds. */
	private static final int CALLERS_OF_SEEDS = 3;

	/** A seed that answers, and is no member, is one by another name. */
	private static final Duration PAUSE_AFTER_ANSWER = Duration.ofSeconds(30);

	private final SharedWork sharedWork;

	private final Environment environment;

	private final SwimProtocol protocol;

	private final Set<MemberUri> answered = new LinkedHashSet<>();

	/** How often the members were called; 0 between two roll calls. */
	private int calls;

	private long calledNanos;

	/** How many members have answered since then. */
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

	/** Takes in that this node takes part in work. Who never does needs no timer. */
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

	/** Its periods are stretched, or it has probed only itself and the dead for long. */
	private boolean probesSeldom() {
		ProtocolState state = this.protocol.state();
		long period = this.sharedWork.handOverNanos();
		return state.periodNanos() > period
				|| this.environment.nanoTime() - state.answeredNanos() > UNANSWERED_PERIODS * period;
	}

	/** By chance this node may probe only those on its own side of a cut for a while. */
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
	 * Calls at first as many as it takes, and then all who are silent. Who has stopped
	 * endangers nothing, and calls only as fast as answers come: the network may be
	 * congested.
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

	/** Who is reached only through others is alive for all, and counts as well. */
	private void call(MemberUri member) {
		Runnable whenAnswered = () -> this.answers += this.answered.add(member) ? 1 : 0;
		this.protocol.call(member, member, whenAnswered);
		if (this.calls > CALLS / 2 && !this.answered.isEmpty()) {
			int helper = this.environment.random().nextInt(this.answered.size());
			this.protocol.call(member, List.copyOf(this.answered).get(helper), whenAnswered);
		}
	}

	/** Each node has an order of its own, so that not all call the same members. */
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
	 * One after the other: where there are several, each waits for the others a while.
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
	 * How the roll call of some work stands.
	 *
	 * @param silent who takes part, and has not answered
	 * @param lacking how many more answers it takes
	 */
	private record Roll(List<MemberUri> silent, long lacking) {
	}

}
