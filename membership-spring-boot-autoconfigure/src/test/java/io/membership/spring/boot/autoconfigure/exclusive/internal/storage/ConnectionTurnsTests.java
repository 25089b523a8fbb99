package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class ConnectionTurnsTests {

	private final ConnectionTurns turns = new ConnectionTurns();

	private final List<String> order = new CopyOnWriteArrayList<>();

	@Test
	void heartbeatPassesTheWaitingCallsWhichKeepTheirOrder() throws Exception {
		List<Thread> waiting = this.turns.take(() -> List.of(queue("first", () -> this.turns.take(record("first"))),
				queue("second", () -> this.turns.take(record("second"))),
				queue("heartbeat", () -> this.turns.takeFirst(record("heartbeat")))));
		for (Thread thread : waiting) {
			thread.join();
		}
		assertThat(this.order).containsExactly("heartbeat", "first", "second");
	}

	@Test
	void interruptedThreadGetsItsTurnAndStaysInterrupted() throws SQLException {
		Thread.currentThread().interrupt();
		this.turns.take(() -> this.turns.take(record("nested")));
		assertThat(Thread.interrupted()).isTrue();
		assertThat(this.order).containsExactly("nested");
	}

	private ConnectionTurns.Statements<Boolean> record(String name) {
		return () -> this.order.add(name);
	}

	private static Thread queue(String name, Callable<Boolean> action) {
		Thread thread = new Thread(new FutureTask<>(action), name);
		thread.start();
		await().pollInterval(Duration.ofMillis(1)).until(() -> LockSupport.getBlocker(thread) != null);
		return thread;
	}

}
