package io.membership.messaging;

import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.membership.wire.encryption.ClockJumpDetector;

/**
 * The parts that all connections of one run of a node share.
 *
 * @param thread the thread that serves the connections
 * @param network the running node
 * @param members the member list
 * @param directory the members that accept messages
 * @param keys the current encryption settings
 * @param outgoingBudget the memory for messages and requests to be sent
 * @param incomingBudget the memory for received ones
 * @param replyBudget the memory for replies to be sent
 * @param counters the statistics
 * @param nanoTime the monotonic clock
 * @param wallMicros the wall clock
 * @param random the secure source of handshake numbers and ids
 */
record MessageContext(MessageThread thread, MessageNetwork network, ReadableMembers members,
		ReceiverDirectory directory, Supplier<ConnectionKeys> keys, ByteBudget outgoingBudget,
		ByteBudget incomingBudget, ReplyBudget replyBudget, MessageCounters counters, LongSupplier nanoTime,
		LongSupplier wallMicros, Supplier<RandomGenerator> random) {

	FrameConnection createConnection(boolean isClient, FrameConnection.Endpoint endpoint) {
		ClockJumpDetector clock = new ClockJumpDetector(this.wallMicros, this.nanoTime);
		byte[] ownRandom = new byte[Handshake.RANDOM_BYTES];
		clock.fillSalt(ownRandom, this.random.get());
		return new FrameConnection(this.thread,
				new Handshake(isClient, ownRandom, this.network.clusterTag(), this.network.acceptedClusterTags()),
				this.keys, endpoint);
	}

}
