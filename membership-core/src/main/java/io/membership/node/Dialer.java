package io.membership.node;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.membership.support.RecentDurations;
import org.jspecify.annotations.Nullable;

import io.membership.net.StreamPort;
import io.membership.support.Latest;
import io.membership.swim.Cancellable;

/**
 * A bounded pool of outbound TCP connections, which are opened on demand and closed when
 * idle. Gossip can name any address, so failed connection attempts are rate-limited.
 * Confined to the protocol thread.
 */
final class Dialer {

	static final int MOST_CONNECTIONS = 128;

	/**
	 * The maximum number of connection attempts per second that do not complete the
	 * handshake.
	 */
	static final int MOST_ATTEMPTS = 64;

	/** Backoff for an address starts after this many consecutive failed attempts. */
	static final int PROMPT_ATTEMPTS = 8;

	/** The maximum backoff. */
	static final Duration PAUSE = Duration.ofSeconds(5);

	static final Duration MIN_PAUSE = Duration.ofMillis(250);

	static final Duration IDLE = Duration.ofSeconds(30);

	/** The maximum number of bytes that are queued while one connection opens. */
	static final int MOST_WAITING = 1 << 16;

	private static final long SECOND = Duration.ofSeconds(1).toNanos();

	private final StreamPort port;

	private final LongSupplier nanoTime;

	private final BiFunction<Duration, Runnable, Cancellable> timers;

	private final Supplier<Duration> timeout;

	private final Runnable whenLost;

	/** In access order: the least recently used connection comes first. */
	private final Map<InetSocketAddress, Dialed> connections = new LinkedHashMap<>(0, 0.75f, true);

	private final Map<InetSocketAddress, Attempts> unanswered = new Latest<>(1024);

	/** The time that the last connection to each address took to open. */
	private final Map<InetSocketAddress, Duration> connectTimes = new Latest<>(1024);

	private final RecentDurations recentConnectTimes = new RecentDurations();

	private long secondNanos;

	private int attempts;

	/**
	 * Creates an empty pool.
	 * @param timeout the timeout for connecting, including the handshake
	 * @param whenLost called for each queued packet that is discarded, and for each
	 * connection that is aborted
	 */
	Dialer(StreamPort port, LongSupplier nanoTime, BiFunction<Duration, Runnable, Cancellable> timers,
			Supplier<Duration> timeout, Runnable whenLost) {
		this.port = port;
		this.nanoTime = nanoTime;
		this.timers = timers;
		this.timeout = timeout;
		this.whenLost = whenLost;
		this.secondNanos = nanoTime.getAsLong();
	}

	/**
	 * Sends a packet, or queues it until the connection opens. Returns {@code false} if
	 * neither is possible.
	 */
	boolean send(InetSocketAddress from, InetSocketAddress to, Letter letter) {
		boolean wasThere = this.connections.containsKey(to);
		try {
			Dialed connection = this.connections.get(to);
			if (connection == null && mayDial(to)) {
				if (this.connections.size() == MOST_CONNECTIONS) {
					hangUp(leastUseful());
				}
				connection = new Dialed(from, to);
				this.connections.put(to, connection);
			}
			return connection != null && connection.send(letter);
		}
		catch (IOException ex) {
			giveUp(to);
			return wasThere && send(from, to, letter);
		}
	}

	/**
	 * Returns the expected connect time: that of the last connection to the address, or
	 * else that of the slowest recent connection.
	 */
	Duration expectedConnectTime(@Nullable InetSocketAddress to) {
		return this.connectTimes.getOrDefault(to, this.recentConnectTimes.longest());
	}

	/** Discards the state for an address that no member uses any more. */
	void forget(InetSocketAddress address) {
		forgetAttempts(address);
		this.connectTimes.remove(address);
	}

	private InetSocketAddress leastUseful() {
		List<Dialed> opening = this.connections.values().stream().filter((one) -> !one.isOpen).toList();
		return ((opening.size() < MOST_CONNECTIONS / 4) ? this.connections.values() : opening).iterator().next().to;
	}

	private boolean mayDial(InetSocketAddress to) {
		long now = this.nanoTime.getAsLong();
		if (now - this.secondNanos >= SECOND) {
			this.secondNanos = now;
			this.attempts = 0;
		}
		Attempts before = this.unanswered.getOrDefault(to, new Attempts(0, now, now));
		if (this.attempts >= MOST_ATTEMPTS
				|| (before.count() >= PROMPT_ATTEMPTS && now - before.lastNanos() < before.pauseNanos())) {
			return false;
		}
		this.attempts++;
		this.unanswered.put(to, new Attempts(before.count() + 1, before.firstNanos(), now));
		return true;
	}

	/**
	 * Resets the backoff for an address, because a TCP packet arrived from it or no
	 * member uses it any more.
	 */
	void forgetAttempts(InetSocketAddress address) {
		this.unanswered.remove(address);
	}

	/**
	 * Aborts a connection that is full, broken or stalled. The operating system does not
	 * report how many packets were still unsent, so one loss is counted.
	 */
	void giveUp(InetSocketAddress to) {
		Dialed connection = this.connections.get(to);
		if (connection != null && connection.isOpen && !connection.isSpare) {
			this.whenLost.run();
		}
		hangUp(to);
	}

	private void lose(Letter letter) {
		if (letter.onRefused() != null) {
			this.whenLost.run();
		}
	}

	private void hangUp(InetSocketAddress to) {
		Dialed over = this.connections.remove(to);
		if (over != null) {
			over.timer.cancel();
			over.connection.abort();
			over.waiting.forEach(this::lose);
		}
	}

	/** Closes a connection if it has carried only retries of UDP packets. */
	void hangUpIfSpare(InetSocketAddress to) {
		Dialed connection = this.connections.get(to);
		if (connection != null && connection.isSpare) {
			hangUp(to);
		}
	}

	/**
	 * Closes all connections that are still opening, and treats their queued packets as
	 * refused.
	 */
	void stopWaiting() {
		for (Dialed opening : this.connections.values().stream().filter((one) -> !one.isOpen).toList()) {
			List<Letter> letters = opening.takeWaiting();
			hangUp(opening.to);
			letters.stream().map(Letter::onRefused).filter(Objects::nonNull).forEach(Runnable::run);
		}
	}

	void hangUpAll() {
		List.copyOf(this.connections.keySet()).forEach(this::hangUp);
	}

	/**
	 * A packet that may be queued until its connection opens.
	 *
	 * @param bytes the packet length
	 * @param content supplies the packet, or {@code null} if it is no longer needed
	 * @param onRefused called if the connection cannot be opened; {@code null} for a
	 * retry whose loss does not count
	 */
	record Letter(int bytes, Supplier<byte @Nullable []> content, @Nullable Runnable onRefused) {

	}

	private record Attempts(long count, long firstNanos, long lastNanos) {

		/**
		 * Returns the backoff, which grows with the duration of the outage. A proxy that
		 * is briefly down refuses many attempts quickly, and a long backoff after that
		 * would outlast the suspicion timeout.
		 */
		long pauseNanos() {
			return Math.max(MIN_PAUSE.toNanos(), Math.min((this.lastNanos - this.firstNanos) / 2, PAUSE.toNanos()));
		}

	}

	private final class Dialed {

		private final InetSocketAddress to;

		private final StreamPort.Connection connection;

		private final InetSocketAddress from;

		private List<Letter> waiting = new ArrayList<>(1);

		private int waitingBytes;

		private final long dialedNanos = Dialer.this.nanoTime.getAsLong();

		private Cancellable timer;

		private boolean isOpen;

		private boolean isSpare = true;

		private long usedNanos;

		Dialed(InetSocketAddress from, InetSocketAddress to) throws IOException {
			this.from = from;
			this.to = to;
			this.connection = Dialer.this.port.connect(from, to, this::opened, this::over);
			this.timer = Dialer.this.timers.apply(Dialer.this.timeout.get(), () -> hangUp(to));
		}

		boolean send(Letter letter) throws IOException {
			this.usedNanos = Dialer.this.nanoTime.getAsLong();
			this.isSpare &= letter.onRefused() == null;
			if (this.isOpen) {
				byte[] datagram = letter.content().get();
				if (datagram != null) {
					this.connection.send(datagram);
				}
				return true;
			}
			if (this.waitingBytes + letter.bytes() > MOST_WAITING) {
				return false;
			}
			this.waitingBytes += letter.bytes();
			return this.waiting.add(letter);
		}

		private void opened() {
			this.isOpen = true;
			Duration took = Duration.ofNanos(Dialer.this.nanoTime.getAsLong() - this.dialedNanos);
			Dialer.this.connectTimes.put(this.to, took);
			Dialer.this.recentConnectTimes.add(took);
			this.timer.cancel();
			Dialer.this.attempts = Math.max(0, Dialer.this.attempts - 1);
			forgetAttempts(this.to);
			closeWhenIdle();
			for (Letter letter : takeWaiting()) {
				if (!Dialer.this.send(this.from, this.to, letter)) {
					lose(letter);
				}
			}
		}

		private void closeWhenIdle() {
			Duration left = IDLE.minusNanos(Dialer.this.nanoTime.getAsLong() - this.usedNanos);
			if (left.toNanos() > 0) {
				this.timer = Dialer.this.timers.apply(left, this::closeWhenIdle);
			}
			else {
				hangUp(this.to);
			}
		}

		private void over() {
			for (Letter letter : takeWaiting()) {
				if (letter.onRefused() != null) {
					// Deferred, because the peer's last packets, such as its LEAVE, may
					// still be unread
					Cancellable unused = Dialer.this.timers.apply(Duration.ZERO, letter.onRefused());
				}
			}
			hangUp(this.to);
		}

		private List<Letter> takeWaiting() {
			List<Letter> taken = this.waiting;
			this.waiting = List.of();
			return taken;
		}

	}

}
