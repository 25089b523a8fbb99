package io.membership.wire.encryption;

import java.util.Comparator;
import java.util.Map;

import javax.crypto.spec.SecretKeySpec;

import io.membership.support.BoundedMap;
import org.jspecify.annotations.Nullable;

/**
 * An LRU cache with the decryption state of each remote process that has sent an
 * authenticated packet. The state consists of the key derived for that process and the
 * sequence numbers received from it. A node keeps this cache when its encryption keys
 * change, so that old packets cannot be replayed after a key rotation. Not thread-safe.
 */
public final class SenderReplayCache {

	/**
	 * The maximum number of senders in the cache. A restarted member counts as a new
	 * sender. The limit must therefore cover all current members, and also the earlier
	 * processes of recently restarted members.
	 */
	private static final int MAX_SENDERS = 1 << 14;

	private final Map<Id, SenderState> senders = BoundedMap.inAccessOrder(MAX_SENDERS);

	/** Returns the state of a sender, or {@code null} if it is unknown. */
	@Nullable SenderState find(Id id) {
		return this.senders.get(id);
	}

	/** Adds a sender whose first packet was authenticated. */
	void add(Id id, SenderState sender) {
		this.senders.put(id, sender);
	}

	/**
	 * Identifies a sending process.
	 *
	 * @param key the fingerprint of its shared key
	 * @param saltHigh the first 8 bytes of its salt
	 * @param saltLow the last 2 bytes of its salt
	 */
	record Id(int key, long saltHigh, short saltLow) implements Comparable<Id> {

		private static final Comparator<Id> ORDER = Comparator.comparingLong(Id::saltHigh)
			.thenComparingInt(Id::saltLow)
			.thenComparingInt(Id::key);

		/** Allows {@code HashMap} to store colliding keys in a tree. */
		@Override
		public int compareTo(Id other) {
			return ORDER.compare(this, other);
		}

	}

	/**
	 * The state of one sending process.
	 *
	 * @param key the key derived for that process
	 * @param window the replay window of its packets
	 */
	record SenderState(SecretKeySpec key, ReplayWindow window) {

	}

}
