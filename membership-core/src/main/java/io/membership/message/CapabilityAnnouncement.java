package io.membership.message;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * What a node announces about itself in a PING or an ACK: the optional protocol features
 * that it supports (its capabilities), a hash of its member list, and a hash of its
 * cluster name. These values are stored under extra keys of the probe data, which
 * Tarantool nodes echo and forward unchanged.
 * <p>
 * The announcement in a PING describes the probing node, and the announcement in an ACK
 * describes the probed node. In an indirect probe, that node is not the packet's sender.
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
		return valid ? new CapabilityAnnouncement(capabilities.intValue(),
				(digest != null) ? ((Number) digest).longValue() : null, ((Number) cluster).longValue()) : null;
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
