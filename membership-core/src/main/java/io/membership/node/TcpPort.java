package io.membership.node;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.membership.MembershipBuilder;
import io.membership.MembershipException;
import io.membership.MembershipOptions;
import io.membership.MembershipTransport;
import io.membership.net.StreamPort;
import io.membership.swim.Cancellable;
import io.membership.swim.Environment;

/**
 * Binds and releases the TCP port that has the number of the node's UDP port. To be used
 * on the protocol's thread.
 */
final class TcpPort {

	/** A program that chose the number may want the TCP port for a server of its own. */
	private static final Duration HEAD_START = Duration.ofSeconds(1);

	private static final Logger logger = LoggerFactory.getLogger(TcpPort.class);

	private final MembershipTransport transport;

	private final Environment environment;

	private final Supplier<MembershipOptions> options;

	private final MemberView view;

	private final Supplier<InetSocketAddress> udpAddress;

	private final StreamPort streams;

	private final StreamPort.Reader reader;

	private Runnable beforeClose = () -> {
	};

	/** The address to bind, or {@code null} if the node does not use TCP. */
	private @Nullable InetSocketAddress address;

	private @Nullable Cancellable opening;

	private boolean hasFailed;

	TcpPort(MembershipTransport transport, Environment environment, Supplier<MembershipOptions> options,
			MemberView view, Supplier<InetSocketAddress> udpAddress, StreamPort streams, StreamPort.Reader reader) {
		this.transport = transport;
		this.environment = environment;
		this.options = options;
		this.view = view;
		this.udpAddress = udpAddress;
		this.streams = streams;
		this.reader = reader;
	}

	/** Sets the action that runs before the port and all connections are closed. */
	void beforeClose(Runnable action) {
		this.beforeClose = action;
	}

	/** Returns whether the port is bound, or can be bound when it is needed. */
	boolean isAvailable() {
		return this.address != null && !this.hasFailed;
	}

	/** Adapts the port to the UDP port and the options. */
	void update() {
		boolean isWanted = this.transport == MembershipTransport.TCP
				|| (this.transport == MembershipTransport.AUTO && !this.options.get().extensions().isEmpty());
		InetSocketAddress wanted = isWanted ? this.udpAddress.get() : null;
		if (Objects.equals(wanted, this.address)) {
			return;
		}
		cancelOpening();
		this.beforeClose.run();
		this.streams.close();
		this.address = wanted;
		this.hasFailed = false;
		if (wanted != null) {
			boolean isUsual = wanted.getPort() == MembershipBuilder.DEFAULT_PORT;
			this.opening = this.environment.schedule(isUsual ? Duration.ZERO : HEAD_START, this::bind);
			if (this.transport == MembershipTransport.TCP) {
				bind();
			}
		}
	}

	/** Records that a peer did not answer a PING by UDP in time. */
	void udpTimedOut(InetSocketAddress peer) {
		if (peer.equals(this.environment.placeOf(this.view.self().uri()))) {
			// A node that does not receive its own probe suspects itself
			bind();
		}
	}

	/** Records that a peer answered a PING by UDP. */
	void udpAnswered(InetSocketAddress peer) {
	}

	/**
	 * Binds the port before a packet is sent by TCP, because the peer answers on a
	 * connection of its own.
	 * @return whether the port is bound
	 */
	boolean requireFor(InetSocketAddress peer) {
		bind();
		return isAvailable();
	}

	/** Tries only once, so that a server that has the port gets it again on restart. */
	private void bind() {
		if (this.opening == null) {
			return;
		}
		cancelOpening();
		InetSocketAddress own = this.udpAddress.get();
		try {
			this.streams.listen(own, this.reader);
		}
		catch (IOException ex) {
			if (this.transport == MembershipTransport.TCP) {
				throw new MembershipException("membership.transport is tcp, but TCP port " + own.getPort()
						+ " cannot be bound (" + ex.getMessage() + "): free it, or choose another membership.port", ex);
			}
			this.hasFailed = true;
			logger.info("this node uses UDP only, because TCP port {} cannot be bound: {}", own.getPort(),
					ex.getMessage());
		}
	}

	private void cancelOpening() {
		if (this.opening != null) {
			this.opening.cancel();
			this.opening = null;
		}
	}

}
