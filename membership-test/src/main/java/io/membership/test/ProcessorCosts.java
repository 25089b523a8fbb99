package io.membership.test;

/**
 * The cost model of a {@link VirtualProcessor}: the CPU time of a node's operations, in
 * nanoseconds at speed 1. The sum for an idle node was fitted to a measurement of real
 * nodes. The split between the operations and the cost of a socket are estimates.
 */
final class ProcessorCosts {

	/** Handling one packet or one event of a socket. */
	static final long RECEIVE = 35_000;

	/** Encoding and sending one packet. */
	static final long SEND = 30_000;

	/** The additional cost of each byte that is sent or received. */
	static final long PER_BYTE = 10;

	/** Running one timer or queued task. */
	static final long TIMER = 15_000;

	/** Opening or closing a socket. */
	static final long SOCKET = 60_000;

	/**
	 * The approximate CPU time that an idle node with the default options uses each
	 * second.
	 */
	static final long IDLE_PER_SECOND = 150_000;

	private ProcessorCosts() {
	}

}
