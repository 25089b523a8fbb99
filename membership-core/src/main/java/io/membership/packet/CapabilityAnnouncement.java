package io.membership.packet;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * The information that a node announces about itself in a PING or an ACK. It consists of
 * the node's capabilities (the optional protocol features that it supports), a hash of
 * its member list, and a hash of its cluster name. The announcement is stored under an
 * extra key of the probe data, which Tarantool nodes echo and forward unchanged.
 * <p>
 * The probing node is called the source, and adds its announcement to the PING. The
 * probed node is called the target, and adds its announcement to the ACK. An indirect
 * prober only forwards announcements, so an announcement does not always describe the
 * packet's sender.
 *
 * @param capabilities the node's capability bits
 * @param digest the hash of the node's member list, or {@code null} if it sends none
 * @param cluster the hash of the cluster name, or 0 for the default name
 */
public record CapabilityAnnouncement(int capabilities, @Nullable Long digest, long cluster) {

	private static final int MAX_FIELDS = 3;

	/**
	 * Reads the announcement of the probe's source.
	 * @param data the data of a PING or its ACK
	 * @return the announcement, or {@code null} if it is missing or invalid
	 */
	public static @Nullable CapabilityAnnouncement ofSource(ProbeData data) {
		return parse(data.extra().get(ProbeData.SOURCE_ANNOUNCEMENT));
	}

	/**
	 * Reads the announcement of the probe's target.
	 * @param data the data of an ACK
	 * @return the announcement, or {@code null} if it is missing or invalid
	 */
	public static @Nullable CapabilityAnnouncement ofTarget(ProbeData data) {
		return parse(data.extra().get(ProbeData.TARGET_ANNOUNCEMENT));
	}

	private static @Nullable CapabilityAnnouncement parse(@Nullable Object value) {
		if (!(value instanceof List<?> list) || list.isEmpty() || list.size() > MAX_FIELDS
				|| !(list.get(0) instanceof Long capabilities) || capabilities < 0
				|| capabilities > Integer.MAX_VALUE) {
			return null;
		}
		Object digest = (list.size() > 1) ? list.get(1) : null;
		Object cluster = (list.size() == MAX_FIELDS) ? list.get(2) : 0L;
		boolean valid = (digest == null || digest instanceof Long || digest instanceof BigInteger)
				&& cluster instanceof Long;
		if (!valid) {
			return null;
		}
		return new CapabilityAnnouncement(capabilities.intValue(),
				(digest != null) ? ((Number) digest).longValue() : null, ((Number) cluster).longValue());
	}

	/**
	 * Returns the wire representation.
	 * @return the fields as a list, without trailing fields that have their default value
	 */
	public List<@Nullable Object> toValue() {
		Object[] fields = { (long) this.capabilities, this.digest, this.cluster };
		return Arrays.asList(Arrays.copyOf(fields, (this.cluster != 0) ? MAX_FIELDS : (this.digest != null) ? 2 : 1));
	}

}
