package io.membership.swim.state;

/**
 * Everything that the protocol needs from outside. A real node, the simulator and the
 * unit tests each implement this interface, and each protocol class receives only the
 * superinterfaces that it uses. All calls and all scheduled tasks run on the single
 * thread that owns the protocol.
 */
public interface Environment extends Scheduler, Transport, AddressResolver, EventSink {

}
