package io.membership.messaging;

import java.nio.ByteBuffer;

import io.membership.MemberUri;

/**
 * The unit of a message connection, as specified in docs/maintainers/wire-protocol.md.
 * The <em>client</em> opens the connection and sends messages and requests. The
 * <em>server</em> sends subscriptions, credits and replies. Large content is split into
 * chunks, so that the frames of different topics can alternate.
 */
sealed interface Frame {

	/** The topic of a {@link Continuation} that continues a {@link Reply}. */
	String REPLY_TOPIC = "";

	/**
	 * The client's first frame.
	 *
	 * @param sender the client's URI
	 * @param recipient the URI that the client wants to reach
	 * @param streamId a random number that stays the same across reconnects, for as long
	 * as the client continues its sequence numbers
	 */
	record Hello(MemberUri sender, MemberUri recipient, long streamId) implements Frame {
	}

	/**
	 * Accepts a connection. It follows the server's initial subscriptions.
	 *
	 * @param runId a random number that changes when the server restarts
	 */
	record Welcome(long runId) implements Frame {
	}

	/** Tells the client whether the server has a listener for a topic. */
	record Interest(String topic, boolean hasListener) implements Frame {
	}

	/**
	 * Begins a message.
	 *
	 * @param settled the sequence number below which the server must report no gap
	 * @param sequence the number of this message
	 * @param length the size of the whole content
	 * @param chunk the first part of the content
	 */
	record Data(String topic, long settled, long sequence, int length, ByteBuffer chunk) implements Frame {
	}

	/** Begins a request. */
	record Request(String topic, long id, int timeoutMillis, int length, ByteBuffer chunk) implements Frame {
	}

	/** Begins a reply. Unless the status is {@code OK}, the content is an error text. */
	record Reply(long id, ReplyStatus status, int length, ByteBuffer chunk) implements Frame {
	}

	/** Carries the next part of the unfinished content of a topic. */
	record Continuation(String topic, ByteBuffer chunk) implements Frame {
	}

	/**
	 * Announces the next sequence number of a topic. It reveals lost messages that no
	 * later message follows.
	 */
	record Position(String topic, long settled, long next) implements Frame {
	}

	/**
	 * Lets the client send more on a topic.
	 *
	 * @param bytes the size of the messages that the server has finished since its last
	 * credit
	 * @param next the sequence number that the server expects
	 */
	record Credit(String topic, int bytes, long next) implements Frame {
	}

	/** Switches the following records of this direction to a new key. */
	record Rekey(int fingerprint) implements Frame {
	}

	/** Shows that an idle connection still works. */
	record KeepAlive() implements Frame {
	}

	/** Tells the server that the client has sent everything. */
	record Close() implements Frame {
	}

	/** Tells the server that the client has dropped messages that it could not count. */
	record Loss() implements Frame {
	}

	/** The outcome of a request. The ordinal is the value on the wire. */
	enum ReplyStatus {

		OK, NO_RESPONDER, FAILED, QUEUE_FULL;

		/** Returns the content that tells that the responder has not been called. */
		byte[] refusal() {
			return (this == QUEUE_FULL) ? new byte[] { 1 } : new byte[0];
		}

	}

}
