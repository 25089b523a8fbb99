package io.membership.message;

import java.util.ArrayList;
import java.util.List;

/**
 * Deduplicates the {@link RumorSupplement} instances in the member table. Nearly all
 * members have the same capabilities and keys, so their entries can share one instance
 * without a boot id. A separate instance would cost 32 bytes per member, plus at least 88
 * bytes for its keys. The cache holds only a few recent values, which is enough for a
 * rolling upgrade.
 */
public final class SupplementInterner {

	private static final int MAX_SIZE = 8;

	/** The cached instances, oldest first. */
	private final List<RumorSupplement> supplements = new ArrayList<>(1);

	/**
	 * Returns the shared instance that equals the argument without its boot id and
	 * address.
	 */
	RumorSupplement intern(RumorSupplement supplement) {
		if (supplement.equalsIgnoringProcess(RumorSupplement.NONE)) {
			return RumorSupplement.NONE;
		}
		for (int i = 0; i < this.supplements.size(); i++) {
			if (this.supplements.get(i).equalsIgnoringProcess(supplement)) {
				return this.supplements.get(i);
			}
		}
		if (this.supplements.size() == MAX_SIZE) {
			this.supplements.remove(0);
		}
		RumorSupplement shared = supplement.withoutBootId();
		this.supplements.add(shared);
		return shared;
	}

}
