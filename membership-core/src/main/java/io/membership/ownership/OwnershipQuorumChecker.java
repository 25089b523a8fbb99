package io.membership.ownership;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

import io.membership.MemberUri;
import io.membership.message.Hash64;
import io.membership.swim.Cancellable;
import io.membership.swim.ProtocolState;
import io.membership.swim.SwimProtocol;
import io.membership.swim.state.ProtocolEnvironment;
import org.jspecify.annotations.Nullable;

/**
 * Sends extra pings to prevent a key from having two owners. A job is a named set of
 * keys, which the participating members divide among themselves based on their member
 * lists. A new owner waits only one protocol period before it uses a key. A node must
 * therefore notice quickly that its member list is outdated.
 * <p>
 * SWIM alone is too slow for that in two cases. A node with poor local health (Lifeguard)
 * delays its suspicions, and retries of an unreachable seed node back off. A
 * participating node therefore sends two kinds of extra pings, in two rounds per protocol
 * period:
 * <ul>
 * <li>It pings the other participants, to check that the required minimum number (the
 * quorum) is reachable. A check starts if a probe fails, if local health is poor, or if
 * many members are suspect. A participant counts only if it responds, because only an ack
 * proves that it receives this node's packets.</li>
 * <li>It pings its seed nodes while all of them are down. A restarted seed node knows no
 * members. If no member contacts it soon, it assumes that it is alone and takes all
 * keys.</li>
 * </ul>
 * An unanswered ping never causes a suspicion, and a healthy cluster sends no extra
 * pings. Only the protocol thread may use this class.
 */
final class OwnershipQuorumChecker {

	private static final int ROUNDS_PER_PERIOD = 2;

	/**
	 * The number of ping rounds in one check. A member that responds in none of them does
	 * not count toward the quorum.
	 */
	private static final int ROUNDS_PER_CHECK = 4;

	/**
	 * The threshold for suspecting a network partition. A quorum check starts if more
	 * than 1 in 16 members is suspect.
	 */
	private static final int MEMBERS_PER_SUSPECT = 16;

	/**
	 * A quorum check starts if no other member has acknowledged a probe for this many
	 * protocol periods. Shorter gaps are normal. With protocol extensions disabled, a
	 * node sometimes probes itself, and it may do so in two consecutive periods.
	 */
	private static final double UNANSWERED_PERIODS = 3.25;

	/**
	 * The maximum number of members to ping for one job. If the job has more
	 * participants, this node pings a sample and scales the quorum down in proportion.
	 */
	private static final int MAX_PING_TARGETS = 128;

	/**
	 * The number of pings per round while the quorum is lost and no acks arrive. Each ack
	 * in one round raises the next round's limit by the same number, similar to TCP slow
	 * start.
	 */
	private static final int SLOW_START_PINGS = 4;

	/**
	 * The number of participants that ping the seed nodes. A single participant is not
	 * enough, because it may be slow or be configured with different seed nodes.
	 */
	private static final int SEED_PINGERS = 3;

	/**
	 * How long to stop pinging the seed nodes after one has responded. A seed node may
	 * advertise a URI that differs from its entry in the seed list. That entry then never
	 * appears in the member list, so the seed node always looks down. Without this delay,
	 * it would be pinged in every round.
	 */
	private static final Duration DELAY_AFTER_SEED_ACK = Duration.ofSeconds(30);

	private final OwnershipRegistry registry;

	private final ProtocolEnvironment environment;

	private final SwimProtocol protocol;

	private final Set<MemberUri> responders = new LinkedHashSet<>();

	/** The number of rounds in the current check, or 0 between checks. */
	private int rounds;

	private long roundStartNanos;

	/** The number of members that have responded since the last round. */
	private int recentAcks;

	private boolean hasProbeFailed;

	private int seedPings;

	private long seedsDueNanos;

	private @Nullable Cancellable timer;

	OwnershipQuorumChecker(OwnershipRegistry registry, ProtocolEnvironment environment, SwimProtocol protocol) {
		this.registry = registry;
		this.environment = environment;
		this.protocol = protocol;
		this.seedsDueNanos = environment.nanoTime();
	}

	/** Starts the timer when this node first participates in a job. */
	void start() {
		if (this.timer == null) {
			scheduleRound();
		}
	}

	void onProbeFailed() {
		this.hasProbeFailed = true;
	}

	private void scheduleRound() {
		Cancellable previous = this.timer;
		this.timer = this.environment.schedule(Duration.ofNanos(this.registry.handoverNanos() / ROUNDS_PER_PERIOD),
				this::runRound);
		if (previous != null) {
			previous.cancel();
		}
	}

	private void runRound() {
		scheduleRound();
		if (this.rounds > 0) {
			evaluateQuorums();
		}
		if (this.rounds > 0 || mayBePartitioned()) {
			pingMembers();
		}
		pingSeed();
	}

	private boolean mayBePartitioned() {
		return this.hasProbeFailed || isProbingSlowly() || hasManySuspects()
				|| this.registry.ownerships().stream().anyMatch(RendezvousOwnership::isQuorumLost);
	}

	/**
	 * Returns whether failure detection is slow at the moment. That is the case if poor
	 * local health has lengthened the protocol period, or if no other member has
	 * acknowledged a probe for several periods.
	 */
	private boolean isProbingSlowly() {
		ProtocolState state = this.protocol.state();
		long period = this.registry.handoverNanos();
		return state.periodNanos() > period
				|| this.environment.nanoTime() - state.answeredNanos() > UNANSWERED_PERIODS * period;
	}

	/**
	 * Returns whether many participants are suspect. Other members spread those
	 * suspicions, so this reveals a partition even if this node's own probes have all
	 * succeeded.
	 */
	private boolean hasManySuspects() {
		OwnerCandidate[] candidates = this.registry.candidates();
		int suspects = 0;
		for (OwnerCandidate candidate : candidates) {
			suspects += (candidate.liveness() == OwnerCandidate.Liveness.SUSPECTED) ? 1 : 0;
		}
		return suspects > candidates.length / MEMBERS_PER_SUSPECT;
	}

	private void evaluateQuorums() {
		for (RendezvousOwnership ownership : this.registry.ownerships()) {
			if (progressOf(ownership).missingAcks() <= 0) {
				ownership.onQuorumConfirmed(this.roundStartNanos);
			}
			else if (this.rounds == ROUNDS_PER_CHECK) {
				ownership.quorumLost();
			}
		}
		this.rounds %= ROUNDS_PER_CHECK;
	}

	/**
	 * Sends one round of pings. The first round pings only as many members as the quorum
	 * needs. Later rounds ping all members that have not responded.
	 * <p>
	 * A node that has already lost its quorum sends only a few pings at first, because
	 * the network may be congested. Regaining the quorum then takes longer. That is safe,
	 * because the node owns no keys in the meantime.
	 */
	private void pingMembers() {
		if (this.rounds++ == 0) {
			this.hasProbeFailed = false;
			this.responders.clear();
		}
		this.roundStartNanos = this.environment.nanoTime();
		Set<MemberUri> pinged = new HashSet<>();
		for (RendezvousOwnership ownership : this.registry.ownerships()) {
			Progress progress = progressOf(ownership);
			if (progress.missingAcks() > 0 && progress.missingAcks() <= progress.pending().size()) {
				long limit = (this.rounds == 1) ? progress.missingAcks() : MAX_PING_TARGETS;
				if (ownership.isQuorumLost()) {
					limit = Math.min(limit, SLOW_START_PINGS * (1L + this.recentAcks));
					Collections.rotate(progress.pending(),
							this.environment.random().nextInt(progress.pending().size()));
				}
				progress.pending().stream().limit(limit).filter(pinged::add).forEach(this::ping);
			}
		}
		this.recentAcks = 0;
	}

	/**
	 * Pings a member directly, and in later rounds also indirectly. A member that is
	 * reachable only indirectly is still alive and counts toward the quorum.
	 */
	private void ping(MemberUri member) {
		Runnable onAck = () -> this.recentAcks += this.responders.add(member) ? 1 : 0;
		this.protocol.call(member, member, onAck);
		if (this.rounds > ROUNDS_PER_CHECK / 2 && !this.responders.isEmpty()) {
			int indirectProber = this.environment.random().nextInt(this.responders.size());
			this.protocol.call(member, List.copyOf(this.responders).get(indirectProber), onAck);
		}
	}

	/**
	 * Computes the progress of the check for one job. Each node orders the members
	 * differently, which spreads the pings across the cluster.
	 */
	private Progress progressOf(RendezvousOwnership ownership) {
		long needed = ownership.othersNeeded();
		if (needed <= 0) {
			return new Progress(List.of(), 0);
		}
		long self = RendezvousHashing.memberHash(this.registry.self());
		List<OwnerCandidate> others = ownership.others();
		List<MemberUri> pending = new ArrayList<>(others.stream()
			.sorted(Comparator.comparingLong((other) -> Hash64.fold(other.hash(), self)))
			.limit(MAX_PING_TARGETS)
			.map(OwnerCandidate::uri)
			.toList());
		if (others.size() > MAX_PING_TARGETS) {
			needed = (needed * MAX_PING_TARGETS + others.size() - 1) / others.size();
		}
		int listed = pending.size();
		pending.removeAll(this.responders);
		return new Progress(pending, needed - (listed - pending.size()));
	}

	/**
	 * Pings one unreachable seed node, so that it finds the cluster before it takes any
	 * keys after a restart. Successive rounds go through the seed nodes in round-robin
	 * order. With several seed nodes, each is therefore pinged less often. That is safe,
	 * because a restarted seed node first waits for the other seed nodes.
	 */
	private void pingSeed() {
		List<MemberUri> seeds = this.protocol.lostSeeds();
		long now = this.environment.nanoTime();
		if (seeds.isEmpty()) {
			this.seedsDueNanos = now;
		}
		else if (now - this.seedsDueNanos >= 0 && isSeedPinger()) {
			MemberUri seed = seeds.get(Math.floorMod(this.seedPings++, seeds.size()));
			this.protocol.call(seed, seed, () -> this.seedsDueNanos = now + DELAY_AFTER_SEED_ACK.toNanos());
		}
	}

	private boolean isSeedPinger() {
		long self = RendezvousHashing.memberHash(this.registry.self());
		boolean participates = false;
		int rank = 0;
		for (OwnerCandidate candidate : this.registry.candidates()) {
			participates |= candidate.hash() == self;
			rank += (candidate.liveness() == OwnerCandidate.Liveness.ALIVE && candidate.hash() < self) ? 1 : 0;
		}
		return participates && rank < SEED_PINGERS;
	}

	/**
	 * The progress of the quorum check for one job.
	 *
	 * @param pending the participants that have not responded
	 * @param missingAcks the number of acks that are still needed
	 */
	private record Progress(List<MemberUri> pending, long missingAcks) {
	}

}
