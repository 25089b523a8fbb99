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
 * Sends extra pings to prevent a key from having two owners.
 * <p>
 * A job is a named set of keys. The members that take part in a job are its participants.
 * Each participant computes from its own member list which keys it owns. A new owner
 * waits only one protocol period before it uses a key. The previous owner must therefore
 * notice quickly that its member list is outdated.
 * <p>
 * SWIM alone is too slow for that in two cases. First, a node with poor local health
 * (Lifeguard) delays its suspicions. Second, a node retries an unreachable seed node at
 * growing intervals. A participant therefore sends two kinds of extra pings, in two
 * rounds per protocol period:
 * <ul>
 * <li>Pings to the other participants check that the quorum is reachable. The quorum is
 * the minimum number of participants that a job requires. A check starts if a probe
 * fails, if local health is poor, or if many members are suspect. A participant counts
 * only if it responds, because only an ack proves that the participant receives this
 * node's packets.</li>
 * <li>Pings to the seed nodes are sent while all seed nodes are down. A restarted seed
 * node knows no members. Unless a member contacts the seed node soon, the seed node
 * assumes that it is alone and takes all keys.</li>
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
	 * The number of protocol periods without an ack from another member after which a
	 * quorum check starts. A shorter time without an ack is normal. For example, a node
	 * with protocol extensions disabled sometimes probes itself instead of another
	 * member. That can happen in two consecutive periods.
	 */
	private static final double UNANSWERED_PERIODS = 3.25;

	/**
	 * The maximum number of members to ping for one job. If the job has more
	 * participants, this node pings a sample and scales the quorum down in proportion.
	 */
	private static final int MAX_PING_TARGETS = 128;

	/**
	 * The number of pings in a round if the quorum is lost and the previous round got no
	 * ack. Each ack in the previous round allows this many additional pings, similar to
	 * TCP slow start. For example, two acks allow 4 + 2 * 4 = 12 pings.
	 */
	private static final int SLOW_START_PINGS = 4;

	/**
	 * The number of participants that ping the seed nodes. A single participant is not
	 * enough, because it may be slow or be configured with different seed nodes.
	 */
	private static final int SEED_PINGERS = 3;

	/**
	 * How long to stop pinging the seed nodes after one has responded. The pause is
	 * needed because a running seed node can look down permanently. For example, the seed
	 * list names a seed node by its DNS name, but the seed node advertises its IP
	 * address. The DNS name then never appears in the member list. Without the pause,
	 * that seed node would be pinged in every round.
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

	/** The members that the current check has pinged to regain a lost quorum. */
	private final Set<MemberUri> retried = new HashSet<>(0);

	/** The number of checks that send no pings to regain a lost quorum. */
	private long checksToSkip;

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
		if (this.rounds == ROUNDS_PER_CHECK) {
			this.rounds = 0;
			updateBackoff();
		}
	}

	/**
	 * Postpones the next attempt to regain a quorum if the last attempt has shown signs
	 * of congestion. With a local health multiplier of n, this node then skips n - 1
	 * checks. Otherwise the attempts of all nodes would keep the network congested.
	 * <p>
	 * A node that gets no acks at all is cut off rather than congested. It keeps trying,
	 * so that its keys get an owner as soon as the network is repaired.
	 */
	private void updateBackoff() {
		ProtocolState state = this.protocol.state();
		boolean isCutOff = this.environment.nanoTime() - state.answeredNanos() > 2 * state.periodNanos();
		long limit = isCutOff ? 0 : state.periodNanos() / this.registry.handoverNanos() - 1;
		this.checksToSkip = this.responders.containsAll(this.retried) ? Math.min(this.checksToSkip - 1, limit) : limit;
		this.checksToSkip = Math.max(this.checksToSkip, 0);
		this.retried.clear();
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
					limit = (this.checksToSkip > 0) ? 0 : Math.min(limit, SLOW_START_PINGS * (1L + this.recentAcks));
					Collections.rotate(progress.pending(),
							this.environment.random().nextInt(progress.pending().size()));
					progress.pending().stream().limit(limit).forEach(this.retried::add);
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
		long needed = ownership.requiredAcks();
		if (needed <= 0) {
			return new Progress(List.of(), 0);
		}
		long self = RendezvousHashing.memberHash(this.registry.self());
		List<OwnerCandidate> others = ownership.otherParticipants();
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
	 * Pings one unreachable seed node. If the seed node has just restarted, the ping lets
	 * it find the cluster before it takes any keys.
	 * <p>
	 * Each round pings the next seed node in the list. The more seed nodes there are, the
	 * longer each one waits for its ping. The longer wait is safe, because a restarted
	 * seed node waits for the other seed nodes before it takes keys.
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
