package io.membership.swim;

/**
 * A snapshot of one node's protocol state, for health checks and metrics. All times are
 * from the environment's monotonic clock.
 *
 * @param periodBegunNanos the start of the current protocol period
 * @param periodNanos the planned length of that period
 * @param pendingRumors the number of rumors waiting to be gossiped
 * @param tombstones the number of tombstones of reaped members
 * @param duplicateUri whether another process has recently used this node's URI
 * @param unanswered whether this node is isolated: it expects responses from seeds or
 * members but gets none
 * @param answeredNanos the last time at which this node received a response or expected
 * none
 */
public record ProtocolState(long periodBegunNanos, long periodNanos, int pendingRumors, int tombstones,
		boolean duplicateUri, boolean unanswered, long answeredNanos) {

}
