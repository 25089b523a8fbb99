package io.membership.swim.state;

/**
 * The protocol's access to the outside world: time, the network, name resolution and the
 * application. A real node, the simulator and the unit tests each implement this
 * interface. A protocol class that uses only one superinterface receives that type. A
 * class that uses several receives this one. All calls and all scheduled tasks run on one
 * thread.
 */
public interface ProtocolEnvironment extends Scheduler, Transport, AddressResolver, ProtocolOutput {

}
