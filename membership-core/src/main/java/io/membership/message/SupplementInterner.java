package io.membership.message;

import java.util.ArrayList;
import java.util.List;

/**
 * Lets the entries of the member table share equal {@link RumorSupplement} instances, to
 * save memory. A supplement holds a member's capabilities and encryption key
 * fingerprints, which are the same for nearly all members. One instance per member would
 * cost 32 bytes, plus at least 88 bytes for the fingerprints. The cache is small, because
 * even a rolling upgrade produces only a few different values.
 */
public final class SupplementInterner {

	private static final int MAX_SIZE = 8;

	/** The cached instances, oldest first. */
	private final List<RumorSupplement> supplements = new ArrayList<>(1);

	/**
	 * Returns a shared instance with the same fields as the argument. The fields that
	 * differ for each process (the boot id and the address) are left out.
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
