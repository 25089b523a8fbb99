package io.membership.spring.boot.autoconfigure.balance;

import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

import io.membership.Ownership;
import io.membership.message.Hash64;
import io.membership.ownership.Rendezvous;
import io.membership.spring.boot.autoconfigure.discovery.MembershipServiceInstance;

/**
 * Maps an affinity key to an instance by rendezvous hashing. It uses the same hash as an
 * {@link Ownership} that is named after the service. The hash does not depend on the
 * caller, so all callers choose the same instance. While an instance is ejected, each of
 * its keys goes to the instance with the next highest score. Immutable.
 */
final class KeyOwners {

	private final long work;

	private final long[] hashes;

	private final int[] weights;

	KeyOwners(String service, List<Callee> callees) {
		// Callers may use different letter case for the service ID
		String name = (callees.get(0).instance() instanceof MembershipServiceInstance ours) ? ours.getServiceId()
				: service.toLowerCase(Locale.ROOT);
		this.work = Hash64.of(name);
		this.hashes = callees.stream().mapToLong((callee) -> Hash64.of(Callee.name(callee.instance()))).toArray();
		int[] inWork = callees.stream()
			.map(Callee::member)
			.mapToInt((member) -> (member != null) ? Rendezvous.weight(member, this.work) : 0)
			.toArray();
		this.weights = (IntStream.of(inWork).sum() > 0) ? inWork : statedWeights(callees);
	}

	/**
	 * Scales large weights down, because each unit of weight costs one hash computation.
	 */
	private static int[] statedWeights(List<Callee> callees) {
		int[] stated = callees.stream().map(Callee::instance).mapToInt(Callee::statedWeight).toArray();
		double scale = Math.min(1, (double) Ownership.MAX_WEIGHT / IntStream.of(stated).max().orElseThrow());
		return IntStream.of(stated).map((weight) -> (int) Math.max(1, Math.round(weight * scale))).toArray();
	}

	/** Returns the index of the instance that owns the key. */
	int of(String key) {
		long hash = Rendezvous.key(this.work, key);
		int owner = 0;
		long highest = 0;
		for (int i = 0; i < this.hashes.length; i++) {
			// A constant weight lets the JIT compiler remove the inner loop, which costs
			// more than the hash
			long drawn = (this.weights[i] == 1) ? Rendezvous.draw(this.hashes[i], 1, hash)
					: Rendezvous.draw(this.hashes[i], this.weights[i], hash);
			if (Long.compareUnsigned(drawn, highest) > 0) {
				highest = drawn;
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
