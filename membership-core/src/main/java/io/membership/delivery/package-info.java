/**
 * Delivers the application's events once and in the order of their publisher, over gossip
 * and TCP. This package is internal.
 * <p>
 * An event first waits in the {@code EventBacklog}, on the publisher's thread.
 * {@code EventOutbox} then appends it to an {@code EventSeries}, which numbers it in an
 * {@code EventLog}. The series gossips the event while the rate limit allows that.
 * Otherwise each member gets it over TCP, from the {@code LogSender} that cache evictions
 * use too. A member without TCP gets it by gossip, later.
 * <p>
 * On the receiver, {@code EventInbox} orders what both carriers bring, with an
 * {@code EventCursor} for each series. {@code OrderedEvents} connects both halves to the
 * gossip. The library's own events skip this package, and are only gossiped.
 */
@NullMarked
package io.membership.delivery;

import org.jspecify.annotations.NullMarked;
