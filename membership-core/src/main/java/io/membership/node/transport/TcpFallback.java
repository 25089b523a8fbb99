package io.membership.node.transport;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

import io.membership.DropReason;
import io.membership.MemberUri;
import io.membership.MembershipObserver;
import io.membership.MembershipObserver.MessageType;
import io.membership.MembershipOptions;
import io.membership.MembershipTransport;
import io.membership.message.Message;
import io.membership.net.DatagramPort;
import io.membership.net.RefusalDetector;
import io.membership.net.StreamPort;
import io.membership.node.state.ReadableMemberList;
import io.membership.support.BoundedMap;
import io.membership.swim.Cancellable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses between UDP and TCP for each packet. <b>A packet uses the transport on which
 * its recipient's last packet arrived, and a PING that is not answered by UDP is retried
 * by TCP.</b> An occasional PING still tries UDP, so that the node returns to UDP once it
 * works again. A node that receives only TCP uses TCP for all peers.
 * <p>
 * On both transports, a packet goes to the recipient's own address. It never goes back
 * over an inbound connection, because the connecting peer could be impersonating the
 * recipient. No state is kept for peers that answer by UDP. Confined to the protocol
 * thread.
 */
public final class TcpFallback {

	/**
	 * The maximum interval between two attempts to use UDP again, in protocol periods.
	 */
	private static final int MAX_UDP_RETRY_PERIODS = 32;

	/**
	 * UDP counts as blocked after this many consecutive PINGs were answered only by TCP,
	 * or after this many protocol periods without a UDP packet.
	 */
	private static final int BLOCKED_THRESHOLD = 3;

	/** The initial retransmission timeout of TCP (RFC 6298 §2.1). */
	private static final Duration TCP_INITIAL_RTO = Duration.ofSeconds(1);

	private static final int MAX_LOGGED_MEMBERS = 10;

	private static final Logger logger = LoggerFactory.getLogger("io.membership.node.Detours");

	private final MembershipTransport transport;

	private final ProtocolScheduler scheduler;

	private final MembershipObserver observer;

	private final Supplier<MembershipOptions> options;

	private final ReadableMemberList view;

	private final Supplier<DatagramPort> socket;

	private final RefusalDetector refusals;

	private final TcpPortBinder port;

	private final TcpConnectionPool connections;

	private final Map<InetSocketAddress, Route> routes = new BoundedMap<>(4096);

	private final Function<InetSocketAddress, Route> newRoute = Route::new;

	private final Set<MemberUri> tcpMembers = ConcurrentHashMap.newKeySet(0);

	private long udpUntilNanos;

	private long tcpUntilNanos;

	/**
	 * UDP counts as failing until this time. The time is extended whenever a PING is
	 * answered only by TCP.
	 */
	private long udpFailingUntilNanos;

	/** A decaying maximum of the recent round-trip times by UDP. */
	private long udpRttNanos;

	private boolean isLogged;

	public TcpFallback(MembershipTransport transport, ProtocolScheduler scheduler, MembershipObserver observer,
			Supplier<MembershipOptions> options, ReadableMemberList view, Supplier<DatagramPort> socket,
			RefusalDetector refusals, StreamPort streams, TcpPortBinder port) {
		this.transport = transport;
		this.scheduler = scheduler;
		this.observer = observer;
		this.options = options;
		this.view = view;
		this.socket = socket;
		this.refusals = refusals;
		this.port = port;
		this.connections = new TcpConnectionPool(streams, scheduler::nanoTime, scheduler::schedule, this::timeout,
				this::countSendFailure);
		port.beforeClose(this.connections::closeAll);
		this.udpUntilNanos = scheduler.nanoTime();
		this.tcpUntilNanos = this.udpUntilNanos;
		this.udpFailingUntilNanos = this.udpUntilNanos;
	}

	// Sending

	/**
	 * Sends a packet by UDP or TCP.
	 * @param ping if the packet is a PING, the object with which it can be sent again by
	 * TCP; otherwise {@code null}
	 */
	void send(byte[] packet, InetSocketAddress to, @Nullable RetryablePing ping) throws IOException {
		Route route = (ping != null && hasTcp()) ? route(to) : null;
		if (needsTcp(to) && (route == null || !route.isUdpAttemptDue()) && sendByTcp(packet, to, route)) {
			return;
		}
		if (route != null && ping != null && !isTcpOnly()) {
			route.onPingByUdp(ping);
		}
		try {
			sendByUdp(packet, to);
		}
		catch (IOException ex) {
			// A local firewall may have rejected the packet, so try TCP. If the packet
			// may simply be too large, fail instead, so that the MTU warning is logged.
			boolean maybeTooLarge = packet.length > LargePacketLossDetector.SAFE_BYTES && !needsTcp(to);
			if (route == null || maybeTooLarge || !route.retryByTcp()) {
				throw ex;
			}
		}
	}

	/**
	 * Sends a packet and calls {@code onRefused} if the recipient's host answers with
	 * ICMP "port unreachable", which suggests that the process has ended.
	 * <p>
	 * Two kinds of refusal are ignored. A refused TCP connection proves nothing, because
	 * a proxy that is down refuses connections too. An ICMP refusal proves nothing while
	 * UDP is known to fail, or if the member's last packet arrived by TCP, because a
	 * firewall may be rejecting all UDP.
	 * @return whether the packet was sent
	 */
	boolean probeRefusal(byte[] packet, InetSocketAddress to, @Nullable RetryablePing ping, Runnable onRefused) {
		Route route = (ping != null && hasTcp()) ? route(to) : null;
		if (needsTcp(to) && sendByTcp(packet, to, route)) {
			return true;
		}
		if (route != null && ping != null && !isTcpOnly()) {
			route.onPingByUdp(ping);
		}
		return !isTcpOnly() && this.refusals.send(packet, localAddress(), to, () -> {
			if (route != null) {
				// The refusal may come from a firewall in front of a running member
				route.retryByTcp();
			}
			Route known = this.routes.get(to);
			if (!isUdpFailing(to) && (known == null || !known.lastReceivedByTcp)) {
				onRefused.run();
			}
		});
	}

	/**
	 * Returns the extra time that an ACK may take because TCP must be used, or zero while
	 * UDP works. The result is 2.5 times the time to connect: one connection for the
	 * PING, one for the ACK, and half as long again for sending the two packets.
	 */
	public Duration connectionDelay(@Nullable InetSocketAddress to) {
		return isUdpFailing(to) ? this.connections.expectedConnectTime(to).multipliedBy(5).dividedBy(2) : Duration.ZERO;
	}

	/**
	 * Returns whether UDP is known to fail for an address. That is so if a PING to this
	 * address, or recently to any address, was answered only by TCP. Merely receiving a
	 * TCP packet proves nothing, because other nodes also retry by TCP when this node is
	 * slow.
	 */
	private boolean isUdpFailing(@Nullable InetSocketAddress to) {
		Route route = this.routes.get(to);
		return isTcpOnly() || (route != null && route.udpMisses > 0)
				|| this.scheduler.nanoTime() - this.udpFailingUntilNanos < 0;
	}

	/**
	 * Returns whether the last packet from an address arrived by TCP, and UDP is known to
	 * fail.
	 */
	public boolean isReachedOnlyByTcp(@Nullable InetSocketAddress address) {
		Route route = this.routes.get(address);
		return route != null && route.lastReceivedByTcp && isUdpFailing(address);
	}

	/**
	 * Cancels the TCP retry of a PING to a member that was just declared dead. All
	 * members ping it at that moment, and would otherwise all connect to its closed port.
	 */
	public void onDeclaredDead(@Nullable InetSocketAddress address) {
		Route route = this.routes.get(address);
		if (route != null) {
			route.cancelTimers();
		}
	}

	/**
	 * Sends by UDP the packets that are waiting for a connection. A leaving node cannot
	 * wait, and UDP may work again by now.
	 */
	void flush() {
		this.connections.failQueued();
	}

	private void sendByUdp(byte[] packet, InetSocketAddress to) throws IOException {
		if (isTcpOnly()) {
			throw new IOException("Cannot send a packet to " + to
					+ ": no TCP connection is open, and membership.transport=tcp forbids UDP");
		}
		this.socket.get().send(packet, to);
	}

	private boolean sendByTcp(byte[] packet, InetSocketAddress to, @Nullable Route pingRoute) {
		if (!this.port.requireFor(to)) {
			return false;
		}
		if (pingRoute != null) {
			pingRoute.onPingByTcp();
		}
		return this.connections.send(localAddress(), to,
				new TcpConnectionPool.OutboundPacket(packet.length, () -> packet, () -> {
					try {
						sendByUdp(packet, to);
					}
					catch (IOException ex) {
						countSendFailure();
					}
				}));
	}

	private void countSendFailure() {
		this.observer.dropped(DropReason.SEND_FAILED);
	}

	private boolean needsTcp(InetSocketAddress to) {
		Route route = this.routes.get(to);
		long now = this.scheduler.nanoTime();
		return isTcpOnly() || (hasTcp() && ((route != null && route.usesTcp)
				|| (now - this.udpUntilNanos >= 0 && now - this.tcpUntilNanos < 0)));
	}

	// Receiving

	/**
	 * Records the transport on which a message arrived. Must be called before the message
	 * is answered.
	 * @param from the source address
	 * @param resolved the address that the sender's name resolves to, if known
	 */
	void onReceived(Message message, InetSocketAddress from, @Nullable InetSocketAddress resolved, boolean byTcp) {
		MemberUri sender = message.sender();
		if (sender != null && !sender.equals(this.view.self().uri())) {
			long until = this.scheduler.nanoTime() + BLOCKED_THRESHOLD * period().toNanos();
			if (byTcp) {
				this.tcpUntilNanos = until;
			}
			else {
				this.udpUntilNanos = until;
			}
			if ((byTcp || isTcpOnly()) && this.view.contains(sender)) {
				this.tcpMembers.add(sender);
			}
			else {
				forget(sender);
			}
		}
		boolean isAck = message.type() == MessageType.ACK;
		onReceived(from, byTcp, isAck);
		if (resolved != null && !resolved.equals(from)) {
			onReceived(resolved, byTcp, isAck);
		}
	}

	private void onReceived(InetSocketAddress address, boolean byTcp, boolean isAck) {
		if (isAck && !byTcp) {
			this.port.udpAnswered(address);
		}
		Route route = byTcp ? route(address) : this.routes.get(address);
		if (route != null) {
			route.onReceived(byTcp, isAck);
		}
	}

	public void forget(MemberUri member) {
		this.tcpMembers.remove(member);
	}

	/** Discards the state for an address that no member uses any more. */
	public void forget(InetSocketAddress address) {
		Route route = this.routes.remove(address);
		if (route != null) {
			route.cancelTimers();
		}
		this.connections.forget(address);
	}

	/**
	 * Returns the alive members that are reached by TCP. May be called by any thread.
	 */
	public Set<MemberUri> members() {
		Set<MemberUri> members = new TreeSet<>(this.tcpMembers);
		members.removeIf((member) -> !this.view.isAlive(member));
		return Collections.unmodifiableSet(members);
	}

	private void logUdpBlocked() {
		Set<MemberUri> members = this.isLogged ? Set.of() : members();
		if (!members.isEmpty()) {
			this.isLogged = true;
			logger.warn(
					"UDP appears to be blocked. Using TCP to reach {}{}: open UDP port {} on this node and the UDP ports"
							+ " of those members in both directions, or set membership.transport=tcp (logged once)",
					members.stream().limit(MAX_LOGGED_MEMBERS).toList(),
					(members.size() > MAX_LOGGED_MEMBERS) ? " and others" : "", localAddress().getPort());
		}
	}

	private Route route(InetSocketAddress address) {
		return this.routes.computeIfAbsent(address, this.newRoute);
	}

	private boolean hasTcp() {
		return this.port.isAvailable();
	}

	private boolean isTcpOnly() {
		return this.transport == MembershipTransport.TCP;
	}

	private InetSocketAddress localAddress() {
		return this.socket.get().localAddress();
	}

	private Duration period() {
		return this.options.get().protocolPeriod();
	}

	/**
	 * Returns how long to wait for an ACK by UDP before the PING is sent again by TCP.
	 * The delay grows with the round-trip time, so that a distant or busy member does not
	 * cause a connection for each probe. If the peer is already reached by TCP, the delay
	 * is capped, so that its ACK still arrives before the probe fails.
	 */
	private Duration retryDelay(boolean usesTcp) {
		long half = this.options.get().ackTimeout().toNanos() / 2;
		return Duration.ofNanos(half + (usesTcp ? Math.min(this.udpRttNanos, half) : 2 * this.udpRttNanos));
	}

	/**
	 * Updates the round-trip estimate. A single late ACK may be caused by a pause, so the
	 * estimate can only double with each sample.
	 */
	private void recordRtt(long nanos) {
		long limit = Math.max(this.options.get().ackTimeout().toNanos() / 4, 2 * this.udpRttNanos);
		this.udpRttNanos = Math.max(this.udpRttNanos * 7 / 8, Math.min(nanos, Math.min(limit, timeout().toNanos())));
	}

	private Duration timeout() {
		return period().plus(TCP_INITIAL_RTO);
	}

	private static @Nullable Cancellable cancel(@Nullable Cancellable timer) {
		if (timer != null) {
			timer.cancel();
		}
		return null;
	}

	/**
	 * A direct PING that can be retried by TCP.
	 *
	 * @param bytes the packet length
	 * @param encoder encrypts the message again, because the recipient would reject an
	 * identical packet as a replay
	 */
	record RetryablePing(int bytes, Supplier<byte[]> encoder) {

	}

	/**
	 * The transport state of an address that has an unanswered UDP PING, or whose last
	 * packet arrived by TCP.
	 */
	private final class Route {

		private final InetSocketAddress address;

		private boolean usesTcp;

		/** Whether the last packet arrived by TCP, regardless of how long ago. */
		private boolean lastReceivedByTcp;

		/** Whether the last UDP PING is still unanswered. */
		private boolean isAckPending;

		/**
		 * The unanswered PING. It is released after the retry, so that the entry of a
		 * dead member does not keep its gossip in memory.
		 */
		private @Nullable RetryablePing ping;

		private @Nullable Cancellable retryTimer;

		private @Nullable Cancellable stallTimer;

		/** The number of consecutive UDP PINGs that were answered by TCP. */
		private int udpMisses;

		private long pingSentNanos;

		private long nextUdpAttemptNanos = TcpFallback.this.scheduler.nanoTime();

		Route(InetSocketAddress address) {
			this.address = address;
		}

		boolean isUdpAttemptDue() {
			return !isTcpOnly() && TcpFallback.this.scheduler.nanoTime() - this.nextUdpAttemptNanos >= 0;
		}

		void onPingByUdp(RetryablePing ping) {
			ProtocolScheduler timers = TcpFallback.this.scheduler;
			this.ping = ping;
			this.isAckPending = true;
			this.nextUdpAttemptNanos = timers.nanoTime() + period().toNanos()
					* Math.min(1L << Math.min(this.udpMisses, Integer.SIZE), MAX_UDP_RETRY_PERIODS);
			if (this.retryTimer == null) {
				this.pingSentNanos = timers.nanoTime();
				this.retryTimer = timers.schedule(retryDelay(this.usesTcp), this::retryByTcp);
			}
		}

		boolean retryByTcp() {
			RetryablePing ping = this.ping;
			this.ping = null;
			this.retryTimer = cancel(this.retryTimer);
			if (ping != null) {
				TcpFallback.this.port.udpTimedOut(this.address);
			}
			return ping != null && hasTcp() && TcpFallback.this.connections.send(localAddress(), this.address,
					new TcpConnectionPool.OutboundPacket(ping.bytes(), () -> {
						if (!this.isAckPending || !TcpFallback.this.port.requireFor(this.address)) {
							return null;
						}
						onPingByTcp();
						return ping.encoder().get();
					}, null));
		}

		/**
		 * Starts a timer that aborts the connection if no ACK arrives. TCP itself would
		 * retransmit for minutes, at growing intervals.
		 */
		void onPingByTcp() {
			if (this.stallTimer == null) {
				this.stallTimer = TcpFallback.this.scheduler.schedule(timeout(), () -> {
					this.stallTimer = null;
					this.usesTcp = false;
					TcpFallback.this.connections.abort(this.address);
				});
			}
		}

		private void onUdpMiss() {
			TcpFallback.this.udpFailingUntilNanos = TcpFallback.this.scheduler.nanoTime()
					+ MAX_UDP_RETRY_PERIODS * period().toNanos();
			if (++this.udpMisses >= BLOCKED_THRESHOLD) {
				logUdpBlocked();
			}
		}

		void cancelTimers() {
			this.stallTimer = cancel(this.stallTimer);
			this.retryTimer = cancel(this.retryTimer);
			this.ping = null;
		}

		void onReceived(boolean byTcp, boolean isAck) {
			this.usesTcp = byTcp;
			this.lastReceivedByTcp = byTcp;
			if (byTcp) {
				TcpFallback.this.connections.resetBackoff(this.address);
			}
			if (isAck) {
				cancelTimers();
				recordRtt(
						(byTcp || !this.isAckPending) ? 0 : TcpFallback.this.scheduler.nanoTime() - this.pingSentNanos);
				if (!byTcp) {
					TcpFallback.this.connections.closeIfOnlyRetries(this.address);
					TcpFallback.this.routes.remove(this.address);
				}
				else if (this.isAckPending) {
					onUdpMiss();
				}
				this.isAckPending = false;
			}
		}

	}

}
