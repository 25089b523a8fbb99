package io.membership.node;

import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.net.LifelinePort;
import io.membership.support.Backoff;
import io.membership.swim.Cancellable;
import io.membership.swim.LifelineListener;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets up and maintains lifelines. A lifeline is an idle TCP connection between two
 * members that breaks when either process crashes.
 * <p>
 * The member with the lower URI is the client. It sends a request packet with a random
 * nonce. The other member, the server, opens a port and replies with the nonce, the port
 * and a one-time token. As a result, gossip cannot make a node connect, and a non-member
 * cannot make it listen. The server also sends one request, which prompts a client to
 * retry if its own request arrived too early. The wire protocol calls the client the
 * guest, and the server the host.
 */
final class Invitations {

	private static final Logger logger = LoggerFactory.getLogger(Invitations.class);

	private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);

	private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);

	/**
	 * After this many consecutive failures, a restart of the peer is unlikely to be the
	 * cause.
	 */
	private static final int FAILURES = 3;

	private final SecureRandom secrets = new SecureRandom();

	private final Scheduler scheduler;

	private final BiConsumer<MemberUri, Message> sender;

	private final Function<MemberUri, @Nullable InetSocketAddress> addressOf;

	private final MemberView view;

	private final LifelinePort port;

	private final Supplier<InetSocketAddress> bound;

	private final Map<MemberUri, Partner> partners = new LinkedHashMap<>(0);

	private boolean failureLogged;

	/** Whether a member's process or this node's socket may have changed. */
	private boolean isStale;

	private int lastAddressChanges;

	Invitations(Scheduler scheduler, BiConsumer<MemberUri, Message> sender,
			Function<MemberUri, @Nullable InetSocketAddress> addressOf, MemberView view, LifelinePort port,
			Supplier<InetSocketAddress> bound) {
		this.scheduler = scheduler;
		this.sender = sender;
		this.addressOf = addressOf;
		this.view = view;
		this.port = port;
		this.bound = bound;
	}

	boolean isSupported() {
		return this.port != LifelinePort.NONE;
	}

	/** Maintains a lifeline to a member until the returned handle is canceled. */
	Cancellable keep(MemberUri member, LifelineListener listener) {
		Partner partner = new Partner(member, listener);
		this.partners.put(member, partner);
		partner.follow();
		return () -> {
			this.partners.remove(member);
			partner.close();
		};
	}

	/**
	 * Replaces each lifeline for which the process or the address at either end has
	 * changed. The old connection would not break by itself if its host is gone, or if
	 * another process now has the address.
	 */
	void follow() {
		this.partners.values().forEach(Partner::follow);
	}

	/** Records that a member's process or this node's socket may have changed. */
	void markStale() {
		this.isStale = true;
	}

	/**
	 * Calls {@link #follow()} if either end of a lifeline may have changed.
	 * @param addressChanges the total number of address changes in the address cache
	 */
	void refreshIfStale(int addressChanges) {
		if (this.isStale || this.lastAddressChanges != addressChanges) {
			follow();
			this.isStale = false;
			this.lastAddressChanges = addressChanges;
		}
	}

	void receive(Message.Lifeline message) {
		Partner partner = this.partners.get(message.sender());
		if (partner != null) {
			partner.follow();
			partner.receive(message);
		}
	}

	/**
	 * Opens a connection. If the platform does not support lifelines, returns a handle
	 * that never opens, so that the attempt is not repeated.
	 */
	private Cancellable open(Supplier<Cancellable> line) {
		try {
			return line.get();
		}
		catch (UnsupportedOperationException ex) {
			if (!this.failureLogged) {
				this.failureLogged = true;
				logger.warn(
						"The platform does not support lifelines (TCP crash detection): implement LifelinePort.invite and connect in {},"
								+ " or set membership.lifelines.enabled=false (logged once)",
						this.port.getClass().getName());
			}
			return () -> {
			};
		}
	}

	/** The handshake and connection state for one member. */
	private final class Partner implements LifelineListener {

		private final MemberUri member;

		private final LifelineListener listener;

		/** The identities and addresses of both ends when the handshake started. */
		private List<?> ends = List.of();

		private Cancellable nextQuestion = () -> {
		};

		private final Backoff pauses = new Backoff(Invitations.this.scheduler::nanoTime, () -> FIRST_PAUSE,
				() -> LONGEST_PAUSE);

		/**
		 * The client's nonce or the server's token. Each value is valid for one
		 * connection.
		 */
		private long secret;

		/** The open connection, or the pending attempt. */
		private @Nullable Cancellable line;

		/** The port on which the server is listening, or 0. */
		private int waitingAt;

		private @Nullable Long openedNanos;

		private int failures;

		Partner(MemberUri member, LifelineListener listener) {
			this.member = member;
			this.listener = listener;
		}

		void follow() {
			List<?> current = Arrays.asList(self(), Invitations.this.bound.get(),
					Invitations.this.view.bootId(this.member), Invitations.this.addressOf.apply(this.member));
			if (!current.equals(this.ends)) {
				boolean wasOpen = this.openedNanos != null;
				close();
				this.pauses.reset();
				ask();
				this.ends = current;
				if (wasOpen) {
					this.listener.over(false);
				}
			}
		}

		private void ask() {
			askLater();
			send(isGuest() ? this.secret : 0, 0, 0);
		}

		/**
		 * Schedules the client's next request. The backoff grows while the peer does not
		 * respond or its connections keep breaking.
		 */
		private void askLater() {
			if (isGuest()) {
				this.nextQuestion = Invitations.this.scheduler.schedule(this.pauses.next(), this::ask);
			}
		}

		void receive(Message.Lifeline message) {
			if (!message.isQuestion()) {
				connect(message);
			}
			else if (this.line != null && this.openedNanos != null) {
				check(this.line, this.openedNanos);
			}
			else if (!isGuest()) {
				invite(message.number());
			}
			else if (this.line == null) {
				send(this.secret, 0, 0);
			}
		}

		/**
		 * Checks an open connection after the peer has requested a new one. The request
		 * suggests that the peer has lost the connection, unless it was sent just before
		 * the connection opened. A request can be forged, so only the connection itself
		 * can confirm the loss.
		 */
		private void check(Cancellable open, long sinceNanos) {
			if (Invitations.this.scheduler.nanoTime() - sinceNanos >= FIRST_PAUSE.toNanos()) {
				Invitations.this.port.check(open);
			}
		}

		private void invite(long number) {
			if (this.line == null) {
				this.line = open(() -> Invitations.this.port.invite(Invitations.this.bound.get(), this.secret,
						(free) -> this.waitingAt = free, this));
			}
			if (this.waitingAt != 0) {
				send(number, this.waitingAt, this.secret);
			}
		}

		private void connect(Message.Lifeline invitation) {
			InetSocketAddress place = Invitations.this.addressOf.apply(this.member);
			if (this.line == null && invitation.number() == this.secret && place != null) {
				this.line = open(() -> Invitations.this.port.connect(Invitations.this.bound.get(),
						new InetSocketAddress(place.getAddress(), invitation.port()), invitation.word(), this));
				this.nextQuestion.cancel();
			}
		}

		@Override
		public void opened() {
			this.waitingAt = 0;
			this.failures = 0;
			this.openedNanos = Invitations.this.scheduler.nanoTime();
			logger.debug("Lifeline opened: self={} member={}", self(), this.member);
			this.listener.opened();
		}

		@Override
		public void over(boolean wasOpen) {
			if (this.openedNanos == null) {
				failed();
			}
			else if (Invitations.this.scheduler.nanoTime() - this.openedNanos >= LONGEST_PAUSE.toNanos()) {
				this.pauses.reset();
			}
			close();
			askLater();
			this.listener.over(wasOpen);
		}

		private void failed() {
			if (++this.failures == FAILURES && !Invitations.this.failureLogged) {
				Invitations.this.failureLogged = true;
				logger.info("Cannot open a lifeline (TCP connection for crash detection) between {} and {}. Probes will"
						+ " still detect a crash, but later. Allow TCP to the ephemeral ports of members and"
						+ " check for free file descriptors, or set membership.lifelines.enabled=false"
						+ " (logged once)", self(), this.member);
			}
		}

		void close() {
			this.nextQuestion.cancel();
			if (this.line != null) {
				this.line.cancel();
			}
			this.line = null;
			this.waitingAt = 0;
			this.openedNanos = null;
			// Setting the highest bit fixes the encoded length, which keeps simulations
			// reproducible
			this.secret = Invitations.this.secrets.nextLong() | Long.MIN_VALUE;
		}

		private void send(long number, int at, long word) {
			Invitations.this.sender.accept(this.member, new Message.Lifeline(self(), number, at, word, List.of()));
		}

		private boolean isGuest() {
			return self().toString().compareTo(this.member.toString()) < 0;
		}

		private MemberUri self() {
			return Invitations.this.view.self().uri();
		}

	}

}
