package io.membership.ownership;

import java.time.Duration;
import java.util.List;

import io.membership.MemberUri;
import io.membership.swim.SwimProtocol;
import io.membership.swim.state.ProtocolEnvironment;

/**
 * Pings the seed nodes while all of them are down. A restarted seed node knows no
 * members. Unless a member contacts it soon, it assumes that it is alone and takes all
 * keys. The normal retries are too slow for that, because their intervals grow. Only the
 * protocol thread may use this class.
 */
final class LostSeedPinger {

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

	private int seedPings;

	private long seedsDueNanos;

	LostSeedPinger(OwnershipRegistry registry, ProtocolEnvironment environment, SwimProtocol protocol) {
		this.registry = registry;
		this.environment = environment;
		this.protocol = protocol;
		this.seedsDueNanos = environment.nanoTime();
	}

	/**
	 * Pings one unreachable seed node. If the seed node has just restarted, the ping lets
	 * it find the cluster before it takes any keys.
	 * <p>
	 * Each round pings the next seed node in the list. The more seed nodes there are, the
	 * longer each one waits for its ping. The longer wait is safe, because a restarted
	 * seed node waits for the other seed nodes before it takes keys.
	 */
	void pingSeed() {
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

}
