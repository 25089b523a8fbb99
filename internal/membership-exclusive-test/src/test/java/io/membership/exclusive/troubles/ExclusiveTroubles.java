package io.membership.exclusive.troubles;

import java.io.IOException;
import java.net.NetworkInterface;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.membership.exclusive.DatabaseServer;
import org.slf4j.LoggerFactory;

import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.util.Assert;

/**
 * Real processes do exclusive work under random troubles. {@code .ci/exclusive} starts
 * this in namespaces of its own, and lists the options.
 */
public final class ExclusiveTroubles {

	private ExclusiveTroubles() {
	}

	public static void main(String[] args) {
		try {
			Assert.state(NetworkInterface.networkInterfaces().allMatch((link) -> link.getName().equals("lo")),
					"This changes the firewall: start it with .ci/exclusive");
			run();
			System.exit(0);
		}
		catch (Throwable ex) {
			LoggerFactory.getLogger(ExclusiveTroubles.class).error("Failed", ex);
			System.exit(1);
		}
	}

	private static void run() throws IOException {
		LoggingSystem.get(ExclusiveTroubles.class.getClassLoader()).setLogLevel(null, LogLevel.WARN);
		long seed = Long.getLong("seed", System.nanoTime());
		System.out.println("-Dseed=" + seed);
		long end = System.currentTimeMillis() + 1000 * Long.getLong("seconds", 180);
		AtomicInteger troubles = new AtomicInteger(Integer.getInteger("troubles", Integer.MAX_VALUE));
		AtomicInteger restarts = new AtomicInteger(Integer.getInteger("restarts", 1));
		DatabaseServer.Product product = DatabaseServer.Product
			.valueOf(System.getProperty("database", "postgresql").toUpperCase(Locale.ROOT));
		try (DatabaseServer database = new DatabaseServer(product, "0.0.0.0").start()) {
			Ledger ledger = new Ledger(database);
			new WorkerProcess(0, 1, database).train();
			CompletableFuture<Void> teams = CompletableFuture
				.allOf(IntStream.rangeClosed(1, Integer.getInteger("teams", 1))
					.mapToObj((number) -> CompletableFuture.runAsync(() -> {
						Team team = new Team(number, Integer.getInteger("processes", 5), database, ledger, seed);
						team.start();
						while (restarts.getAndDecrement() > 0) {
							team.restartInTurn();
						}
						while (System.currentTimeMillis() < end && troubles.getAndDecrement() > 0) {
							team.suffer(System.getProperty("kinds", ".*"));
						}
						team.stop();
					}, (task) -> new Thread(task).start()))
					.toArray(CompletableFuture<?>[]::new));
			teams.whenComplete((nothing, failure) -> ledger.judge()).join();
		}
	}

}
