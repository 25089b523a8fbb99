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
 * Chooses between UDP and TCP. <b>A datagram takes the way by which its recipient was
 * heard last, and a question that UDP leaves unanswered is repeated by TCP.</b> Now and
 * then a question tries UDP all the same, which is the way back. A node that hears
 * nothing but TCP expects that of everybody.
 * <p>
 * Either way a datagram goes to the recipient's own address, never back over the
 * connection of somebody who uses its name. Nothing is kept of those who answer by UDP.
 * To be used on the protocol's thread.
 */
final class Detours {

	/** In protocol periods, between two trials of UDP. */
	private static final int LONGEST_PAUSE = 32;

	/** So many questions or periods in a row without UDP are no chance. */
	private static final int CERTAIN = 3;

	/** TCP repeats its first packet after a second (RFC 6298 §2.1). */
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

	/** Until when a question that only TCP answered counts as recent. */
	private long udpFailingUntilNanos;

	/** How long the slowest of the last answers by UDP took. */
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
	 * Sends a datagram.
	 * @param question what it is, if the recipient has to answer it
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
			// The firewall may be this host's own; what is too large has another remedy
			boolean maybeTooLarge = datagram.length > LostDatagrams.SAFE_BYTES && !needsTcp(to);
			if (detour == null || maybeTooLarge || !detour.repeat()) {
				throw ex;
			}
		}
	}

	/**
	 * Sends a packet so that an ICMP "port unreachable" is reported, and returns whether
	 * it was sent. A refused TCP connection is never reported, because a proxy that is
	 * down refuses in the same way as a host without the process. Neither is an ICMP
	 * refusal while UDP is known to fail for running members, or for a member that was
	 * last heard by TCP: a firewall may be rejecting all UDP.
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
				// A firewall may refuse in the name of the living
				detour.repeat();
			}
			Detour known = this.detours.get(to);
			if (!isUdpFailing(to) && (known == null || !known.wasHeardByTcp)) {
				onRefused.run();
			}
		});
	}

	/**
	 * Returns how much longer an answer may take while UDP is known to fail. The question
	 * and the answer each need a connection of their own, and the two packets then take
	 * half as long as one connection.
	 */
	Duration connectionDelay(@Nullable InetSocketAddress to) {
		return isUdpFailing(to) ? this.dialer.expectedConnectTime(to).multipliedBy(5).dividedBy(2) : Duration.ZERO;
	}

	/**
	 * Returns whether only TCP answered a question, from this address or recently from
	 * any. An occasional packet by TCP does not show that, because a member that is
	 * merely slow is also asked by TCP.
	 */
	private boolean isUdpFailing(@Nullable InetSocketAddress to) {
		Detour detour = this.detours.get(to);
		return isTcpOnly() || (detour != null && detour.misses > 0)
				|| this.scheduler.nanoTime() - this.udpFailingUntilNanos < 0;
	}

	/** Returns whether an address was last heard by TCP, and UDP is known to fail. */
	boolean isReachedOnlyByTcp(@Nullable InetSocketAddress address) {
		Detour detour = this.detours.get(address);
		return detour != null && detour.wasHeardByTcp && isUdpFailing(address);
	}

	/**
	 * Does not repeat by TCP a question to a member that was just declared dead. All
	 * members ping it at that moment, and would then all connect to its closed port.
	 */
	void died(@Nullable InetSocketAddress address) {
		Detour detour = this.detours.get(address);
		if (detour != null) {
			detour.stopWaiting();
		}
	}

	/** Last words cannot wait for a connection: they try UDP, which may pass again. */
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

	// Hearing

	/**
	 * Takes in a message, before it is answered.
	 * @param from where it came from
	 * @param home where its sender's name leads, if that is known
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

	/** Keeps nothing of an address at which no member is any more. */
	void forget(InetSocketAddress address) {
		Detour detour = this.detours.remove(address);
		if (detour != null) {
			detour.stopWaiting();
		}
		this.dialer.forget(address);
	}

	/** Returns the living whom TCP reaches. May be called by any thread. */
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
					"UDP does not pass, so TCP is used to reach {}{}: open UDP port {} of this node and the ports"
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
	 * Those who are only far away or busy are not dialed with each probe, which would
	 * make them busier. But where TCP is needed, it has to answer before the helpers give
	 * up.
	 */
	private Duration patience(boolean isNeeded) {
		long half = this.options.get().ackTimeout().toNanos() / 2;
		return Duration.ofNanos(half + (isNeeded ? Math.min(this.lateNanos, half) : 2 * this.lateNanos));
	}

	/** One late answer is a pause, and counts little; each further one doubles that. */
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
	 * A PING for its recipient.
	 *
	 * @param bytes its length
	 * @param again seals it anew, because a copy would count as replayed
	 */
	record Question(int bytes, Supplier<byte[]> again) {

	}

	/** An address that owes an answer by UDP, or was heard by TCP. */
	private final class Detour {

		private final InetSocketAddress address;

		private boolean isTaken;

		/** The last time, however long ago. */
		private boolean wasHeardByTcp;

		/** Whether the last question by UDP has no answer yet. */
		private boolean owesAnswer;

		/** That question until it is repeated: its rumors must not stay with the dead. */
		private @Nullable Question question;

		private @Nullable Cancellable repetition;

		private @Nullable Cancellable stall;

		/** How many questions by UDP in a row were answered by TCP. */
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

		/** TCP itself would try for minutes, and later and later. */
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
