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
 * The connections over which a node sends: few, opened when needed and closed when idle.
 * Any rumor can name an address, so attempts that nobody answers are scarce. To be used
 * on the protocol's thread.
 */
final class Dialer {

	static final int MOST_CONNECTIONS = 128;

	/** How many attempts of one second may be without a greeting. */
	static final int MOST_ATTEMPTS = 64;

	/** After so many of them in a row, an address has a pause after each. */
	static final int PROMPT_ATTEMPTS = 8;

	/** The longest pause. */
	static final Duration PAUSE = Duration.ofSeconds(5);

	static final Duration MIN_PAUSE = Duration.ofMillis(250);

	static final Duration IDLE = Duration.ofSeconds(30);

	/** How many bytes may wait for one connection to open. */
	static final int MOST_WAITING = 1 << 16;

	private static final long SECOND = Duration.ofSeconds(1).toNanos();

	private final StreamPort port;

	private final LongSupplier nanoTime;

	private final BiFunction<Duration, Runnable, Cancellable> timers;

	private final Supplier<Duration> timeout;

	private final Runnable whenLost;

	/** The one that was not used for the longest time comes first. */
	private final Map<InetSocketAddress, Dialed> connections = new LinkedHashMap<>(0, 0.75f, true);

	private final Map<InetSocketAddress, Attempts> unanswered = new Latest<>(1024);

	/** How long the last connection to each address took to open. */
	private final Map<InetSocketAddress, Duration> connectTimes = new Latest<>(1024);

	private final RecentDurations recentConnectTimes = new RecentDurations();

	private long secondNanos;

	private int attempts;

	/**
	 * Creates a dialer without connections.
	 * @param timeout how long a greeting may take
	 * @param whenLost called for each datagram that waited in vain, and for each
	 * connection that is given up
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

	/** Sends now, or when a connection has opened; returns whether it does either. */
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
	 * Returns how long a connection is expected to take until it is open: as long as the
	 * last one to that address, or else as long as the slowest recent one.
	 */
	Duration expectedConnectTime(@Nullable InetSocketAddress to) {
		return this.connectTimes.getOrDefault(to, this.recentConnectTimes.longest());
	}

	/** Keeps nothing about an address at which no member is left. */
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
	 * Ends the pause for an address: somebody speaks by TCP there, or no member is left.
	 */
	void forgetAttempts(InetSocketAddress address) {
		this.unanswered.remove(address);
	}

	/**
	 * Ends a connection that is full, broken or stalled. The system does not tell how
	 * many datagrams are still in it, so they count as one.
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

	/** Ends a connection that has carried nothing but copies. */
	void hangUpIfSpare(InetSocketAddress to) {
		Dialed connection = this.connections.get(to);
		if (connection != null && connection.isSpare) {
			hangUp(to);
		}
	}

	/** Treats all that waits for a connection as refused. */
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
	 * A datagram that may have to wait.
	 *
	 * @param bytes its length
	 * @param content makes it, unless it is not needed any more
	 * @param onRefused called if the connection cannot be opened; {@code null} for a copy
	 * that nobody counts on
	 */
	record Letter(int bytes, Supplier<byte @Nullable []> content, @Nullable Runnable onRefused) {

	}

	private record Attempts(long count, long firstNanos, long lastNanos) {

		/**
		 * The pause grows with the outage. A proxy that is down for a moment refuses many
		 * attempts quickly, and a long pause after that would outlast a suspicion.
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
					// What the process said before it ended may still be unread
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
