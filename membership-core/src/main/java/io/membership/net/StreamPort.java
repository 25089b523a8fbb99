package io.membership.net;

import java.io.IOException;
import java.net.InetSocketAddress;

/**
 * Carries datagrams over connections, each of which leads one way. Nothing here blocks.
 * To be used on the protocol's thread.
 */
public interface StreamPort extends AutoCloseable {

	/** Connects nobody. */
	StreamPort NONE = new StreamPort() {
	};

	/**
	 * Lets others connect, until this is closed.
	 * @param address the address and the port
	 * @param reader takes what they send
	 * @throws IOException if the port cannot be bound
	 */
	default void listen(InetSocketAddress address, Reader reader) throws IOException {
		throw new IOException("This platform has no connections");
	}

	/**
	 * Begins to connect to another node, for as long as that takes.
	 * @param from the address that this node is bound to
	 * @param to where the other one listens
	 * @param whenOpen called later, when a node itself has greeted from there
	 * @param whenOver called later, when the other end refuses or ends the connection
	 * @return the connection
	 * @throws IOException if there is no descriptor, or no route
	 */
	default Connection connect(InetSocketAddress from, InetSocketAddress to, Runnable whenOpen, Runnable whenOver)
			throws IOException {
		throw new IOException("This platform has no connections");
	}

	/**
	 * Frees the port and ends all connections after what was sent; nobody is called for
	 * them any more. To be called on the protocol's thread or when that has ended.
	 */
	@Override
	default void close() {
	}

	/** A connection to another node. */
	interface Connection {

		/**
		 * Sends a datagram, once the connection is open.
		 * @param datagram the content
		 * @throws IOException if the connection is full or broken, and of no more use
		 */
		void send(byte[] datagram) throws IOException;

		/** Ends it and drops what is not sent yet; nobody is called any more. */
		void abort();

	}

	/** Takes received datagrams. */
	@FunctionalInterface
	interface Reader {

		/**
		 * Called for a datagram.
		 * @param datagram the content
		 * @param from the host that it came from, which may be a proxy, with the port of
		 * the origin
		 * @param origin where the sender says it listens
		 * @return whether it was a message
		 */
		boolean read(byte[] datagram, InetSocketAddress from, InetSocketAddress origin);

	}

}
