/**
 * Broadcasts application events to the cluster. This protocol runs on top of SWIM, which
 * it accesses through {@link io.membership.swim.Underlay}. Like SWIM, it has no socket,
 * thread, clock or randomness of its own. This package is internal: applications must not
 * use it.
 * <p>
 * {@code Publications} sends and receives events. It uses {@code Budget} for the rate
 * limit, {@code Series} for sequence numbers and {@code Novelty} to drop duplicates, and
 * the SWIM layer rejects replayed packets. {@code Archive} stores recent events for
 * retransmission.
 * <p>
 * Missed events are recovered in three steps: {@code Repair} offers them, {@code
 * Requests} requests them, and {@code Retransmission} resends them. Both ends back off
 * with {@code Attempts}. {@code Packets} keeps these messages below any path MTU where
 * possible, and {@code PathCheck} reports a path that drops larger packets.
 */
@NullMarked
package io.membership.publication;

import org.jspecify.annotations.NullMarked;
