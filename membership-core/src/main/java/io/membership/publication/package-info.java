/**
 * Publications, the events that applications publish: a protocol on top of membership, of
 * which it sees {@link io.membership.swim.Underlay}, and like that without socket,
 * thread, clock or randomness of its own. Programs use none of it.
 * <p>
 * {@code Publications} is the whole way, out and in. It asks {@code Budget} how much may
 * be said, {@code Series} for the next number, and {@code Novelty} what is news;
 * {@code swim.Freshness} tells whether that is no recording. {@code Archive} keeps what
 * others may have missed.
 * <p>
 * Missed events are repaired in three steps: {@code Repair} offers them, {@code Requests}
 * asks for them, and {@code Retransmission} answers. Both ends back off
 * ({@code Attempts}). {@code Packets} keeps these messages below any path MTU where it
 * can, and {@code PathCheck} reports a path that drops the others.
 */
@NullMarked
package io.membership.publication;

import org.jspecify.annotations.NullMarked;
