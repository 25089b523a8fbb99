package io.membership.messaging;

import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The parts that all connections of one run of a node share.
 *
 * @param thread the thread that serves the connections
 * @param network the running node
 * @param members the member list
 * @param directory the members that accept messages
 * @param keys the current encryption settings
 * @param outgoingBudget the memory for messages, requests and replies to be sent
 * @param incomingBudget the memory for received ones
 * @param counters the statistics
 * @param nanoTime the monotonic clock
 * @param random the secure source of handshake numbers and ids
 */
record MessageContext(MessageThread thread, MessageNetwork network, ReadableMembers members,
		ReceiverDirectory directory, Supplier<ConnectionKeys> keys, ByteBudget outgoingBudget,
		ByteBudget incomingBudget, MessageCounters counters, LongSupplier nanoTime, Supplier<RandomGenerator> random) {

	FrameConnection createConnection(boolean isClient, FrameConnection.Endpoint endpoint) {
		return new FrameConnection(this.thread, new Handshake(isClient, this.random.get(), this.network.clusterTag(),
				this.network.acceptedClusterTags()), this.keys, endpoint);
	}

}
