package io.membership.node;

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
import io.membership.support.Latest;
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
final class Detours {

	/**
	 * The maximum interval between two attempts to use UDP again, in protocol periods.
	 */
	private static final int LONGEST_PAUSE = 32;

	/** UDP counts as blocked after this many consecutive PINGs or periods without it. */
	private static final int CERTAIN = 3;

	/** The initial retransmission timeout of TCP (RFC 6298 §2.1). */
	private static final Duration RETRANSMISSION = Duration.ofSeconds(1);

	private static final int MOST_NAMED = 10;

	private static final Logger logger = LoggerFactory.getLogger(Detours.class);

	private final MembershipTransport transport;

	private final Scheduler scheduler;

	private final MembershipObserver observer;

	private final Supplier<MembershipOptions> options;

	private final MemberView view;

	private final Supplier<DatagramPort> socket;

	private final RefusalDetector refusals;

	private final TcpPort port;

	private final Dialer dialer;

	private final Map<InetSocketAddress, Detour> detours = new Latest<>(4096);

	private final Function<InetSocketAddress, Detour> newDetour = Detour::new;

	private final Set<MemberUri> heardByTcp = ConcurrentHashMap.newKeySet(0);

	private long udpUntilNanos;

	private long tcpUntilNanos;

	/** The time until which UDP counts as failing, after only TCP answered a PING. */
	private long udpFailingUntilNanos;

	/** A decaying maximum of the recent round-trip times by UDP. */
	private long lateNanos;

	private boolean isLogged;

	Detours(MembershipTransport transport, Scheduler scheduler, MembershipObserver observer,
			Supplier<MembershipOptions> options, MemberView view, Supplier<DatagramPort> socket,
			RefusalDetector refusals, StreamPort streams, TcpPort port) {
		this.transport = transport;
		this.scheduler = scheduler;
		this.observer = observer;
		this.options = options;
		this.view = view;
		this.socket = socket;
		this.refusals = refusals;
		this.port = port;
		this.dialer = new Dialer(streams, scheduler::nanoTime, scheduler::schedule, this::timeout, this::lost);
		port.beforeClose(this.dialer::hangUpAll);
		this.udpUntilNanos = scheduler.nanoTime();
		this.tcpUntilNanos = this.udpUntilNanos;
		this.udpFailingUntilNanos = this.udpUntilNanos;
	}

	// Sending

	/**
	 * Sends a packet by UDP or TCP.
	 * @param question the means to retry the packet if it is a PING, otherwise {@code
	 * null}
	 */
	void send(byte[] datagram, InetSocketAddress to, @Nullable Question question) throws IOException {
		Detour detour = (question != null && hasTcp()) ? detour(to) : null;
		if (needsTcp(to) && (detour == null || !detour.isTrialDue()) && sendByTcp(datagram, to, detour)) {
			return;
		}
		if (detour != null && question != null && !isTcpOnly()) {
			detour.askedByUdp(question);
		}
		try {
			sendByUdp(datagram, to);
		}
		catch (IOException ex) {
			// A local firewall may have rejected the packet, so try TCP. A packet that
			// may be too large is left to the loss detector.
			boolean maybeTooLarge = datagram.length > LostDatagrams.SAFE_BYTES && !needsTcp(to);
			if (detour == null || maybeTooLarge || !detour.repeat()) {
				throw ex;
			}
		}
	}

	/**
	 * Sends a packet so that an ICMP "port unreachable" is reported, and returns whether
	 * the packet was sent. A refused TCP connection is never reported, because a proxy
	 * that is down refuses in the same way as a host without the process. An ICMP refusal
	 * is not reported while UDP is known to fail for running members, or if the member's
	 * last packet arrived by TCP: a firewall may be rejecting all UDP.
	 */
	boolean probeRefusal(byte[] datagram, InetSocketAddress to, @Nullable Question question, Runnable onRefused) {
		Detour detour = (question != null && hasTcp()) ? detour(to) : null;
		if (needsTcp(to) && sendByTcp(datagram, to, detour)) {
			return true;
		}
		if (detour != null && question != null && !isTcpOnly()) {
			detour.askedByUdp(question);
		}
		return !isTcpOnly() && this.refusals.send(datagram, own(), to, () -> {
			if (detour != null) {
				// The refusal may come from a firewall in front of a running member
				detour.repeat();
			}
			Detour known = this.detours.get(to);
			if (!isUdpFailing(to) && (known == null || !known.wasHeardByTcp)) {
				onRefused.run();
			}
		});
	}

	/**
	 * Returns the extra time that an ACK may take while UDP is known to fail. The PING
	 * and the ACK each need their own connection. Sending the two packets then takes
	 * another half of the connect time.
	 */
	Duration connectionDelay(@Nullable InetSocketAddress to) {
		return isUdpFailing(to) ? this.dialer.expectedConnectTime(to).multipliedBy(5).dividedBy(2) : Duration.ZERO;
	}

	/**
	 * Returns whether a PING was answered only by TCP, either by this address or recently
	 * by any address. An occasional TCP packet does not prove that UDP fails, because
	 * PINGs to a slow member are also retried by TCP.
	 */
	private boolean isUdpFailing(@Nullable InetSocketAddress to) {
		Detour detour = this.detours.get(to);
		return isTcpOnly() || (detour != null && detour.misses > 0)
				|| this.scheduler.nanoTime() - this.udpFailingUntilNanos < 0;
	}

	/**
	 * Returns whether the last packet from an address arrived by TCP, and UDP is known to
	 * fail.
	 */
	boolean isReachedOnlyByTcp(@Nullable InetSocketAddress address) {
		Detour detour = this.detours.get(address);
		return detour != null && detour.wasHeardByTcp && isUdpFailing(address);
	}

	/**
	 * Cancels the TCP retry of a PING to a member that was just declared dead. All
	 * members ping it at that moment, and would otherwise all connect to its closed port.
	 */
	void died(@Nullable InetSocketAddress address) {
		Detour detour = this.detours.get(address);
		if (detour != null) {
			detour.stopWaiting();
		}
	}

	/**
	 * Sends by UDP the packets that are waiting for a connection. A leaving node cannot
	 * wait, and UDP may work again by now.
	 */
	void flush() {
		this.dialer.stopWaiting();
	}

	private void sendByUdp(byte[] datagram, InetSocketAddress to) throws IOException {
		if (isTcpOnly()) {
			throw new IOException("No connection to " + to);
		}
		this.socket.get().send(datagram, to);
	}

	private boolean sendByTcp(byte[] datagram, InetSocketAddress to, @Nullable Detour asked) {
		if (!this.port.requireFor(to)) {
			return false;
		}
		if (asked != null) {
			asked.askedByTcp();
		}
		return this.dialer.send(own(), to, new Dialer.Letter(datagram.length, () -> datagram, () -> {
			try {
				sendByUdp(datagram, to);
			}
			catch (IOException ex) {
				lost();
			}
		}));
	}

	private void lost() {
		this.observer.dropped(DropReason.SEND_FAILED);
	}

	private boolean needsTcp(InetSocketAddress to) {
		Detour detour = this.detours.get(to);
		long now = this.scheduler.nanoTime();
		return isTcpOnly() || (hasTcp() && ((detour != null && detour.isTaken)
				|| (now - this.udpUntilNanos >= 0 && now - this.tcpUntilNanos < 0)));
	}

	// Receiving

	/**
	 * Records the transport on which a message arrived. Must be called before the message
	 * is answered.
	 * @param from the source address
	 * @param home the address that the sender's name resolves to, if known
	 */
	void heard(Message message, InetSocketAddress from, @Nullable InetSocketAddress home, boolean byTcp) {
		MemberUri sender = message.sender();
		if (sender != null && !sender.equals(this.view.self().uri())) {
			long until = this.scheduler.nanoTime() + CERTAIN * period().toNanos();
			if (byTcp) {
				this.tcpUntilNanos = until;
			}
			else {
				this.udpUntilNanos = until;
			}
			if ((byTcp || isTcpOnly()) && this.view.contains(sender)) {
				this.heardByTcp.add(sender);
			}
			else {
				forget(sender);
			}
		}
		boolean isAnswer = message.type() == MessageType.ACK;
		heard(from, byTcp, isAnswer);
		if (home != null && !home.equals(from)) {
			heard(home, byTcp, isAnswer);
		}
	}

	private void heard(InetSocketAddress address, boolean byTcp, boolean isAnswer) {
		if (isAnswer && !byTcp) {
			this.port.udpAnswered(address);
		}
		Detour detour = byTcp ? detour(address) : this.detours.get(address);
		if (detour != null) {
			detour.heard(byTcp, isAnswer);
		}
	}

	void forget(MemberUri member) {
		this.heardByTcp.remove(member);
	}

	/** Discards the state for an address that no member uses any more. */
	void forget(InetSocketAddress address) {
		Detour detour = this.detours.remove(address);
		if (detour != null) {
			detour.stopWaiting();
		}
		this.dialer.forget(address);
	}

	/**
	 * Returns the alive members that are reached by TCP. May be called by any thread.
	 */
	Set<MemberUri> members() {
		Set<MemberUri> members = new TreeSet<>(this.heardByTcp);
		members.removeIf((member) -> !this.view.isAlive(member));
		return Collections.unmodifiableSet(members);
	}

	private void log() {
		Set<MemberUri> members = this.isLogged ? Set.of() : members();
		if (!members.isEmpty()) {
			this.isLogged = true;
			logger.warn(
					"UDP appears to be blocked. Using TCP to reach {}{}: open UDP port {} on this node and the UDP ports"
							+ " of those members in both directions, or set membership.transport=tcp (logged once)",
					members.stream().limit(MOST_NAMED).toList(), (members.size() > MOST_NAMED) ? " and others" : "",
					own().getPort());
		}
	}

	private Detour detour(InetSocketAddress address) {
		return this.detours.computeIfAbsent(address, this.newDetour);
	}

	private boolean hasTcp() {
		return this.port.isAvailable();
	}

	private boolean isTcpOnly() {
		return this.transport == MembershipTransport.TCP;
	}

	private InetSocketAddress own() {
		return this.socket.get().localAddress();
	}

	private Duration period() {
		return this.options.get().protocolPeriod();
	}

	/**
	 * Returns how long to wait for an ACK by UDP before the PING is retried by TCP. The
	 * delay grows with the round-trip time, so that distant or busy members do not get a
	 * connection for each probe. If the peer already needs TCP, the delay is capped so
	 * that the ACK arrives before the indirect probes time out.
	 */
	private Duration patience(boolean isNeeded) {
		long half = this.options.get().ackTimeout().toNanos() / 2;
		return Duration.ofNanos(half + (isNeeded ? Math.min(this.lateNanos, half) : 2 * this.lateNanos));
	}

	/**
	 * Updates the round-trip estimate. A single late ACK may be caused by a pause, so the
	 * estimate can only double with each sample.
	 */
	private void answeredAfter(long nanos) {
		long most = Math.max(this.options.get().ackTimeout().toNanos() / 4, 2 * this.lateNanos);
		this.lateNanos = Math.max(this.lateNanos * 7 / 8, Math.min(nanos, Math.min(most, timeout().toNanos())));
	}

	private Duration timeout() {
		return period().plus(RETRANSMISSION);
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
	 * @param again encrypts the message again, because the recipient would reject an
	 * identical packet as a replay
	 */
	record Question(int bytes, Supplier<byte[]> again) {

	}

	/**
	 * The transport state of an address that has an unanswered UDP PING, or whose last
	 * packet arrived by TCP.
	 */
	private final class Detour {

		private final InetSocketAddress address;

		private boolean isTaken;

		/** Whether the last packet arrived by TCP, regardless of how long ago. */
		private boolean wasHeardByTcp;

		/** Whether the last UDP PING is still unanswered. */
		private boolean owesAnswer;

		/**
		 * The unanswered PING. It is released after the retry, so that the entry of a
		 * dead member does not keep its gossip in memory.
		 */
		private @Nullable Question question;

		private @Nullable Cancellable repetition;

		private @Nullable Cancellable stall;

		/** The number of consecutive UDP PINGs that were answered by TCP. */
		private int misses;

		private long askedNanos;

		private long trialNanos = Detours.this.scheduler.nanoTime();

		Detour(InetSocketAddress address) {
			this.address = address;
		}

		boolean isTrialDue() {
			return !isTcpOnly() && Detours.this.scheduler.nanoTime() - this.trialNanos >= 0;
		}

		void askedByUdp(Question asked) {
			Scheduler timers = Detours.this.scheduler;
			this.question = asked;
			this.owesAnswer = true;
			this.trialNanos = timers.nanoTime()
					+ period().toNanos() * Math.min(1L << Math.min(this.misses, Integer.SIZE), LONGEST_PAUSE);
			if (this.repetition == null) {
				this.askedNanos = timers.nanoTime();
				this.repetition = timers.schedule(patience(this.isTaken), this::repeat);
			}
		}

		boolean repeat() {
			Question asked = this.question;
			this.question = null;
			this.repetition = cancel(this.repetition);
			if (asked != null) {
				Detours.this.port.udpTimedOut(this.address);
			}
			return asked != null && hasTcp()
					&& Detours.this.dialer.send(own(), this.address, new Dialer.Letter(asked.bytes(), () -> {
						if (!this.owesAnswer || !Detours.this.port.requireFor(this.address)) {
							return null;
						}
						askedByTcp();
						return asked.again().get();
					}, null));
		}

		/**
		 * Starts a timer that aborts the connection if no ACK arrives. TCP itself would
		 * retransmit for minutes, at growing intervals.
		 */
		void askedByTcp() {
			if (this.stall == null) {
				this.stall = Detours.this.scheduler.schedule(timeout(), () -> {
					this.stall = null;
					this.isTaken = false;
					Detours.this.dialer.giveUp(this.address);
				});
			}
		}

		private void missedByUdp() {
			Detours.this.udpFailingUntilNanos = Detours.this.scheduler.nanoTime() + LONGEST_PAUSE * period().toNanos();
			if (++this.misses >= CERTAIN) {
				log();
			}
		}

		void stopWaiting() {
			this.stall = cancel(this.stall);
			this.repetition = cancel(this.repetition);
			this.question = null;
		}

		void heard(boolean byTcp, boolean isAnswer) {
			this.isTaken = byTcp;
			this.wasHeardByTcp = byTcp;
			if (byTcp) {
				Detours.this.dialer.forgetAttempts(this.address);
			}
			if (isAnswer) {
				stopWaiting();
				answeredAfter((byTcp || !this.owesAnswer) ? 0 : Detours.this.scheduler.nanoTime() - this.askedNanos);
				if (!byTcp) {
					Detours.this.dialer.hangUpIfSpare(this.address);
					Detours.this.detours.remove(this.address);
				}
				else if (this.owesAnswer) {
					missedByUdp();
				}
				this.owesAnswer = false;
			}
		}

	}

}
