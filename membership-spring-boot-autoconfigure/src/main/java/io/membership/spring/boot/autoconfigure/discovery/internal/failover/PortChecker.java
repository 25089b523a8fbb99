package io.membership.spring.boot.autoconfigure.discovery.internal.failover;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

import io.membership.spring.boot.autoconfigure.discovery.internal.calls.ServerAddress;

/**
 * Finds out in the background whether a port accepts TCP connections. Only one thread may
 * use this class.
 */
public final class PortChecker {

	/** Long enough for TCP to repeat a lost packet once. */
	private static final int CONNECT_TIMEOUT_MILLIS = 2000;

	/** Each check takes a place in the accept queue of a paused process. */
	private static final Duration INTERVAL = Duration.ofSeconds(5);

	private final Map<ServerAddress, Check> checks = new HashMap<>();

	private final Executor connector;

	private final LongSupplier nanoTime;

	/**
	 * Creates a checker that knows of no port.
	 * @param connector runs the checks, which block
	 */
	public PortChecker(Executor connector, LongSupplier nanoTime) {
		this.connector = connector;
		this.nanoTime = nanoTime;
	}

	/**
	 * Returns whether a recent check has failed, and starts one if there is none. The
	 * result is {@code false} while a check is running.
	 */
	public boolean isUnreachable(ServerAddress address) {
		long now = this.nanoTime.getAsLong();
		Check check = this.checks.get(address);
		if (check == null || check.isOutdated(now)) {
			this.checks.values().removeIf((other) -> other.isOutdated(now));
			check = new Check(now, CompletableFuture.supplyAsync(() -> accepts(address), this.connector));
			this.checks.put(address, check);
		}
		return !check.hasConnected().getNow(true);
	}

	private static boolean accepts(ServerAddress address) {
		try (Socket socket = new Socket(Proxy.NO_PROXY)) {
			socket.connect(new InetSocketAddress(address.host(), address.port()), CONNECT_TIMEOUT_MILLIS);
			return true;
		}
		catch (IOException _) {
			return false;
		}
	}

	private record Check(long startNanos, CompletableFuture<Boolean> hasConnected) {

		boolean isOutdated(long now) {
			return now - this.startNanos >= INTERVAL.toNanos();
		}

	}

}
