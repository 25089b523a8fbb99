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
import io.membership.support.BoundedMap;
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
 * fails, if local health is poor, if many members are suspect, or if this node is
 * withholding suspicions. A participant counts only if it responds, because only an ack
 * proves that the participant receives this node's packets.</li>
 * <li>Pings to the seed nodes are sent while all seed nodes are down. A restarted seed
 * node knows no members. Unless a member contacts the seed node soon, the seed node
 * assumes that it is alone and takes all keys.</li>
 * </ul>
 * An unanswered ping never causes a suspicion, and a healthy cluster sends no extra
 * pings. {@link PingPacer} and {@link QuorumCheckBackoff} keep the checks from sustaining
 * an overload. Only the protocol thread may use this class.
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

	/** The members that were pinged in the current check and have not responded. */
	private final Set<MemberUri> unanswered = new HashSet<>();

	/** The number of rounds in the current check, or 0 between checks. */
	private int rounds;

	private long lastPingNanos;

	/** The number of members that have responded since the last round. */
	private int recentAcks;

	private boolean hasProbeFailed;

	/**
	 * The members whose latest ping was answered slowly or not at all. They are pinged
	 * last, so that the checks add no load to an overloaded member.
	 */
	private final Set<MemberUri> slowMembers = Collections.newSetFromMap(new BoundedMap<>(2 * MAX_PING_TARGETS));

	private final QuorumCheckBackoff backoff = new QuorumCheckBackoff();

	private final PingPacer pacer;

	private int seedPings;

	private long seedsDueNanos;

	private @Nullable Cancellable timer;

	OwnershipQuorumChecker(OwnershipRegistry registry, ProtocolEnvironment environment, SwimProtocol protocol) {
		this.registry = registry;
		this.environment = environment;
		this.protocol = protocol;
		this.pacer = new PingPacer(environment, this::ping);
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
		if (this.rounds == 0 && isSuspended()) {
			// Without checks, this node could not notice a partition in time
			this.registry.ownerships()
				.stream()
				.filter((ownership) -> ownership.requiredAcks() > 0)
				.forEach(RendezvousOwnership::quorumLost);
		}
		else if (this.rounds > 0 || mayBePartitioned()) {
			pingMembers();
		}
		pingSeed();
	}

	/**
	 * Returns whether congestion has suspended the checks. A node with good local health
	 * resumes them early, because it needs only one check to regain its quorum.
	 */
	private boolean isSuspended() {
		return this.backoff.isSuspended(this.environment.nanoTime()) && isProbingSlowly();
	}

	private boolean mayBePartitioned() {
		return this.hasProbeFailed || isProbingSlowly() || hasManySuspects() || isAnyQuorumLost()
				|| this.protocol.state().detectionDelayed();
	}

	private boolean isAnyQuorumLost() {
		return this.registry.ownerships().stream().anyMatch(RendezvousOwnership::isQuorumLost);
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
		boolean isAnyMissing = false;
		for (RendezvousOwnership ownership : this.registry.ownerships()) {
			if (progressOf(ownership).missingAcks() <= 0) {
				ownership.onQuorumConfirmed(this.lastPingNanos);
			}
			else {
				isAnyMissing = true;
				if (this.rounds == ROUNDS_PER_CHECK) {
					ownership.quorumLost();
				}
			}
		}
		if (this.rounds == ROUNDS_PER_CHECK) {
			this.rounds = 0;
			this.backoff.endCheck(isAnyMissing, this.unanswered.size(), this.protocol.isAnsweringTooLate(),
					this.environment.nanoTime(), this.registry.handoverNanos());
		}
	}

	/**
	 * Sends one round of pings. The first round pings only as many members as the quorum
	 * needs, and may continue during the second round. Later rounds ping all members that
	 * have not responded.
	 * <p>
	 * A node that has already lost its quorum sends only a few pings at first, because
	 * the network may be congested. Regaining the quorum then takes longer. That is safe,
	 * because the node owns no keys in the meantime.
	 */
	private void pingMembers() {
		if (this.rounds++ == 0) {
			this.hasProbeFailed = false;
			this.responders.clear();
			this.unanswered.clear();
		}
		if (this.rounds == 2 && this.pacer.hasWaitingPings()) {
			return;
		}
		Set<MemberUri> targets = new LinkedHashSet<>();
		for (RendezvousOwnership ownership : this.registry.ownerships()) {
			Progress progress = progressOf(ownership);
			if (progress.missingAcks() > 0 && progress.missingAcks() <= progress.pending().size()) {
				long limit = (this.rounds == 1) ? progress.missingAcks() : MAX_PING_TARGETS;
				if (ownership.isQuorumLost()) {
					limit = Math.min(limit, SLOW_START_PINGS * (1L + this.recentAcks));
					Collections.rotate(progress.pending(),
							this.environment.random().nextInt(progress.pending().size()));
				}
				progress.pending().sort(Comparator.comparing(this.slowMembers::contains));
				progress.pending().stream().limit(limit).forEach(targets::add);
			}
		}
		this.recentAcks = 0;
		// A retry is sent in the first half of its round, so that its ack arrives in time
		long period = this.registry.handoverNanos();
		this.pacer.start(targets, (this.rounds == 1) ? period : period / ROUNDS_PER_PERIOD / 2);
	}

	/**
	 * Pings a member directly, and in later rounds also indirectly. A member that is
	 * reachable only indirectly is still alive and counts toward the quorum.
	 */
	private void ping(MemberUri member) {
		long sentNanos = this.environment.nanoTime();
		Duration usualRoundTrip = this.registry.roundTripTime(member);
		this.lastPingNanos = sentNanos;
		this.slowMembers.add(member);
		this.unanswered.add(member);
		this.protocol.call(member, member, () -> {
			onDirectAck(member, this.environment.nanoTime() - sentNanos, usualRoundTrip);
			onAck(member);
		});
		if (this.rounds > ROUNDS_PER_CHECK / 2 && !this.responders.isEmpty()) {
			int indirectProber = this.environment.random().nextInt(this.responders.size());
			this.protocol.call(member, List.copyOf(this.responders).get(indirectProber), () -> onAck(member));
		}
	}

	private void onDirectAck(MemberUri member, long roundTripNanos, @Nullable Duration usualRoundTrip) {
		long period = this.registry.handoverNanos();
		this.backoff.onAck(roundTripNanos, usualRoundTrip, period);
		if (roundTripNanos < period / ROUNDS_PER_PERIOD / 2) {
			this.slowMembers.remove(member);
		}
	}

	private void onAck(MemberUri member) {
		this.unanswered.remove(member);
		this.recentAcks += this.responders.add(member) ? 1 : 0;
		if (this.rounds > 1
				&& this.registry.ownerships().stream().allMatch((job) -> progressOf(job).missingAcks() <= 0)) {
			this.pacer.cancel();
		}
		this.pacer.onAck(member);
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
