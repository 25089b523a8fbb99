package io.membership;

/** The reason why a message was rejected or dropped, or why a request got no reply. */
public enum MessageFailure {

	/**
	 * This node's settings do not allow messages. It lacks AES-GCM, uses only UDP, or has
	 * all protocol extensions disabled. A node also cannot receive messages if its TCP
	 * port cannot be bound, or its metadata has no room for its topics.
	 */
	DISABLED,

	/** This node is not running, or stopped before the message was sent. */
	NOT_RUNNING,

	/** The content is larger than {@link Messages#MAX_CONTENT_BYTES}. */
	TOO_LARGE,

	/** A queue of the sender or of the receiver is full. */
	QUEUE_FULL,

	/** The receiver is not in the member list, is dead, or has left. */
	NOT_A_MEMBER,

	/**
	 * The receiver does not accept messages. It has never had a listener or responder,
	 * uses only UDP, or runs Tarantool. No connection is opened to such a member.
	 */
	CANNOT_RECEIVE,

	/** The receiver accepts messages, but has no listener or responder for the topic. */
	NO_HANDLER,

	/**
	 * The TCP connection to the receiver could not be opened, or broke. The cause may be
	 * that this process has no threads or file descriptors left.
	 */
	UNREACHABLE,

	/** The reply did not arrive in time. */
	TIMEOUT,

	/** The responder threw an exception, or its reply was too large. */
	RESPONDER_FAILED

}
