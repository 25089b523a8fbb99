package io.membership.swim;

/**
 * A snapshot of one node's protocol state, for health checks and metrics. All times are
 * from the monotonic clock.
 *
 * @param periodBegunNanos the start of the current protocol period
 * @param periodNanos the planned length of the current protocol period
 * @param pendingRumors the number of member updates waiting to be gossiped
 * @param tombstones the number of tombstones of reaped members
 * @param duplicateUri whether another process has recently used this node's URI
 * @param uriContested whether members may reach that process instead of this one
 * @param uriTaken whether members reach only that process
 * @param unanswered whether this node is isolated. A node is isolated if it expects
 * responses from seed nodes or members but gets none.
 * @param answeredNanos when this node last received a response. While this node has
 * nobody to expect a response from, the time advances as if responses were arriving.
 */
public record ProtocolState(long periodBegunNanos, long periodNanos, int pendingRumors, int tombstones,
		boolean duplicateUri, boolean uriContested, boolean uriTaken, boolean unanswered, long answeredNanos) {

}
