package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.DedicatedConnection.NotSentException;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class ConnectionTurnsTests {

	private final AtomicLong nanos = new AtomicLong();

	private final ConnectionTurns turns = new ConnectionTurns(this.nanos::get);

	private final List<String> order = new CopyOnWriteArrayList<>();

	@Test
	void heartbeatPassesTheWaitingCallsWhichKeepTheirOrder() throws Exception {
		List<WaitingThread> waiting = this.turns.take(() -> List.of(call("first"), call("second"),
				new WaitingThread(() -> this.turns.takeFirst(record("heartbeat")))));
		for (WaitingThread thread : waiting) {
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

	@Test
	void statementWithinTheHeartbeatsTurnDoesNotQueueBehindACall() throws Exception {
		this.turns.takeFirst(() -> {
			WaitingThread waiting = call("call");
			this.turns.take(record("heartbeat"));
			return waiting;
		}).join();
		assertThat(this.order).containsExactly("heartbeat", "call");
	}

	@Test
	void failedTurnEnds() throws Exception {
		assertThatExceptionOfType(SQLException.class).isThrownBy(() -> this.turns.take(() -> {
			throw new SQLException();
		}));
		call("next").join();
		assertThat(this.order).containsExactly("next");
	}

	@Test
	void callGivesUpFiveSecondsAfterAnotherThreadsTurnHasBegun() throws SQLException {
		advanceSeconds(60);
		WaitingThread waiting = this.turns.takeFirst(() -> {
			advanceSeconds(4);
			WaitingThread call = call("call");
			assertThat(call.isDone()).isFalse();
			advanceSeconds(1);
			call.interrupt();
			return call;
		});
		assertThatException().isThrownBy(waiting::join).withCauseInstanceOf(NotSentException.class);
		assertThat(this.order).isEmpty();
	}

	@Test
	void callWaitsForALongTurnWhoseStatementsFinish() throws Exception {
		this.turns.takeFirst(() -> {
			this.turns.take(() -> advanceSeconds(60));
			return call("call");
		}).join();
		assertThat(this.order).containsExactly("call");
	}

	@Test
	void callGivesUpAfterThirtySecondsBehindOtherCalls() throws SQLException {
		WaitingThread waiting = this.turns.take(() -> {
			WaitingThread call = call("call");
			advanceSeconds(29);
			call.interrupt();
			assertThat(call.isDone()).isFalse();
			advanceSeconds(1);
			call.interrupt();
			return call;
		});
		assertThatException().isThrownBy(waiting::join).withCauseInstanceOf(NotSentException.class);
	}

	private long advanceSeconds(long seconds) {
		return this.nanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
	}

	private WaitingThread call(String name) {
		return new WaitingThread(() -> this.turns.take(record(name)));
	}

	private ConnectionTurns.Statements<Boolean> record(String name) {
		return () -> this.order.add(name);
	}

}
