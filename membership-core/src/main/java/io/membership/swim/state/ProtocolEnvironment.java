package io.membership.swim.state;

/**
 * The protocol's access to the outside world: time, the network, name resolution and the
 * application. A real node, the simulator and the unit tests each implement this
 * interface. Each protocol class receives only the superinterfaces that it uses. All
 * calls and all scheduled tasks run on one thread.
 */
public interface ProtocolEnvironment extends Scheduler, Transport, AddressResolver, ProtocolOutput {

}
