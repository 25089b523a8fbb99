package io.membership.spring.boot.autoconfigure.balance;

import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

import io.membership.Ownership;
import io.membership.message.Hash64;
import io.membership.ownership.RendezvousHashing;
import io.membership.spring.boot.autoconfigure.discovery.MembershipServiceInstance;

/**
 * Maps an affinity key, such as a user ID, to a service instance by rendezvous hashing.
 * Each instance gets a hash score for the key, and the instance with the highest score is
 * chosen. All calling applications compute the same scores, so they choose the same
 * instance.
 * <p>
 * The {@link Ownership} API assigns keys to members in the same way. An ownership whose
 * name is the service ID computes the same scores as this class.
 * <p>
 * If an instance is temporarily removed from load balancing, each of its keys goes to the
 * instance with the next highest score. Immutable.
 */
final class AffinityKeyRouter {

	private final long serviceHash;

	private final long[] instanceHashes;

	private final int[] weights;

	AffinityKeyRouter(String service, List<WeightedInstance> candidates) {
		// All calling applications must hash the same text, but they may spell the
		// service ID in different letter case. Use the registered ID if it is known, and
		// lower case otherwise.
		String name = (candidates.get(0).instance() instanceof MembershipServiceInstance memberInstance)
				? memberInstance.getServiceId() : service.toLowerCase(Locale.ROOT);
		this.serviceHash = Hash64.of(name);
		this.instanceHashes = candidates.stream()
			.mapToLong((candidate) -> Hash64.of(WeightedInstance.name(candidate.instance())))
			.toArray();
		int[] ownershipWeights = candidates.stream()
			.map(WeightedInstance::member)
			.mapToInt((member) -> (member != null) ? RendezvousHashing.weight(member, this.serviceHash) : 0)
			.toArray();
		this.weights = (IntStream.of(ownershipWeights).sum() > 0) ? ownershipWeights : metadataWeights(candidates);
	}

	/**
	 * Returns the weights from the instances' metadata. Large weights are scaled down,
	 * because each unit of weight costs one hash computation.
	 */
	private static int[] metadataWeights(List<WeightedInstance> candidates) {
		int[] unscaled = candidates.stream()
			.map(WeightedInstance::instance)
			.mapToInt(WeightedInstance::metadataWeight)
			.toArray();
		double scale = Math.min(1, (double) Ownership.MAX_WEIGHT / IntStream.of(unscaled).max().orElseThrow());
		return IntStream.of(unscaled).map((weight) -> (int) Math.max(1, Math.round(weight * scale))).toArray();
	}

	/** Returns the index of the instance that owns the key. */
	int ownerIndex(String key) {
		long hash = RendezvousHashing.keyHash(this.serviceHash, key);
		int owner = 0;
		long highestScore = 0;
		for (int i = 0; i < this.instanceHashes.length; i++) {
			// Both branches compute the same score. The first branch passes the weight as
			// a constant, so that the JIT compiler can remove the loop in score(). That
			// loop costs more than the hash itself.
			long score = (this.weights[i] == 1) ? RendezvousHashing.score(this.instanceHashes[i], 1, hash)
					: RendezvousHashing.score(this.instanceHashes[i], this.weights[i], hash);
			if (Long.compareUnsigned(score, highestScore) > 0) {
				highestScore = score;
				owner = i;
			}
		}
		return owner;
	}

	/** Returns the fraction of all keys that an instance owns. */
	double share(int index) {
		return (double) this.weights[index] / IntStream.of(this.weights).sum();
	}

}
