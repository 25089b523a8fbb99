/**
 * Broadcasts application events to the cluster. This protocol runs on top of SWIM, which
 * it accesses through {@link io.membership.swim.EventProtocolBridge}. Like SWIM, it has
 * no socket, thread, clock or randomness of its own. This package is internal:
 * applications must not use it.
 * <p>
 * {@code EventBroadcaster} sends and receives events. It uses {@code EventRateLimiter}
 * for the rate limit, {@code EventSequenceGenerator} for sequence numbers and
 * {@code EventDeduplicator} to drop duplicates, and the SWIM layer rejects replayed
 * packets. {@code EventRetransmissionBuffer} stores recent events for retransmission.
 * <p>
 * Missed events are recovered in three steps: {@code RecentEventAdvertiser} offers them,
 * {@code
 * MissedEventRequester} requests them, and {@code EventRetransmitter} resends them. Both
 * ends back off with {@code EventTransferBackoff}. {@code PublishedEventPacker} keeps
 * these messages below any path MTU where possible, and {@code MtuBlackHoleDetector}
 * reports a path that drops larger packets.
 */
@NullMarked
package io.membership.events;

import org.jspecify.annotations.NullMarked;
