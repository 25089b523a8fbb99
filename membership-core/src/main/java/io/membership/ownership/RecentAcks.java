package io.membership.ownership;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.Stream;

import io.membership.MemberUri;

/**
 * The members that have recently acknowledged a ping, and so were receiving this node's
 * packets. Confined to the protocol thread while the node runs.
 */
final class RecentAcks {

	/** The time of each member's latest ack, with the oldest first. */
	private final SequencedMap<MemberUri, Long> times = new LinkedHashMap<>(0);

	/**
	 * @param retentionNanos the age at which an earlier ack is forgotten
	 */
	void add(MemberUri member, long nowNanos, long retentionNanos) {
		while (!this.times.isEmpty() && nowNanos - this.times.firstEntry().getValue() >= retentionNanos) {
			this.times.pollFirstEntry();
		}
		this.times.putLast(member, nowNanos);
	}

	void clear() {
		this.times.clear();
	}

	Stream<MemberUri> membersAfter(long nanos) {
		return this.times.entrySet().stream().filter((ack) -> ack.getValue() - nanos > 0).map(Map.Entry::getKey);
	}

}
