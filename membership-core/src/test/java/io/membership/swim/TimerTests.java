package io.membership.swim;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.membership.test.ManualTime;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests the timers of {@link Clock}, including retries after a task fails.
 */
class TimerTests {

	private static final Duration SECOND = Duration.ofSeconds(1);

	private final VirtualEnvironment world = VirtualEnvironment.lonely();

	private final ManualTime time = this.world.time();

	private final List<String> log = new ArrayList<>();

	private boolean isMemoryFull;

	private final Clock clock = Samples.context((Environment) Proxy.newProxyInstance(getClass().getClassLoader(),
			new Class<?>[] { Environment.class }, (proxy, method, arguments) -> {
				if (this.isMemoryFull && method.getName().equals("schedule")) {
					throw new OutOfMemoryError("on purpose");
				}
				return method.invoke(this.world, arguments);
			}))
		.clock();

	private final Clock.Timer next = this.clock.timer();

	@Test
	void stoppingTheClockCancelsAllTimers() {
		this.next.in(SECOND, () -> this.log.add("timer"));
		this.clock.deadline().in(SECOND, () -> this.log.add("deadline"));
		this.clock.stop();
		this.clock.after(SECOND, () -> this.log.add("later"));
		this.time.advance(SECOND);
		assertThat(this.log).isEmpty();
	}

	@Test
	void suspensionIsDetectedBeforeATaskRuns() {
		this.clock.after(SECOND, () -> this.log.add(Duration.ofNanos(this.clock.waited()).toString()));
		this.world.setClockAhead(Duration.ofMinutes(1));
		this.time.advance(SECOND);
		assertThat(this.log).containsExactly("PT1M1S");
	}

	@Test
	void oneShotTaskThatThrowsIsNotRetried() {
		this.clock.after(SECOND, () -> failTheFirstTime(() -> {
		}));
		advanceAndFail(SECOND);
		this.time.advance(SECOND.multipliedBy(3));
		assertThat(this.log).containsExactly("failed");
	}

	@Test
	void taskRunsOnce() {
		this.next.in(SECOND, () -> this.log.add("step"));
		this.time.advance(SECOND.multipliedBy(3));
		assertThat(this.log).containsExactly("step");
		assertThat(this.next.isWaiting()).isFalse();
	}

	@Test
	void newTaskReplacesThePendingTask() {
		this.next.in(SECOND, () -> this.log.add("first"));
		this.next.in(SECOND, () -> this.log.add("second"));
		this.time.advance(SECOND.multipliedBy(3));
		assertThat(this.log).containsExactly("second");
	}

	@Test
	void taskMayScheduleItsSuccessor() {
		this.next.in(SECOND, () -> {
			assertThat(this.next.isWaiting()).isFalse();
			this.next.in(SECOND, () -> this.log.add("second"));
			assertThat(this.next.isWaiting()).isTrue();
		});
		this.time.advance(SECOND.multipliedBy(3));
		assertThat(this.log).containsExactly("second");
	}

	@Test
	void canceledTaskDoesNotRun() {
		this.next.in(SECOND, () -> this.log.add("step"));
		this.next.cancel();
		assertThat(this.next.isWaiting()).isFalse();
		this.time.advance(SECOND);
		assertThat(this.log).isEmpty();
	}

	@Test
	void taskIsRetriedIfItFailsBeforeSchedulingASuccessor() {
		this.next.in(SECOND, () -> failTheFirstTime(() -> {
		}));
		advanceAndFail(SECOND);
		assertThat(this.next.isWaiting()).isTrue();
		this.time.advance(SECOND);
		assertThat(this.log).containsExactly("failed", "done");
	}

	@Test
	void taskIsNotRetriedIfItFailsAfterSchedulingASuccessor() {
		this.next.in(SECOND, () -> failTheFirstTime(() -> this.next.in(SECOND, () -> this.log.add("another"))));
		advanceAndFail(SECOND);
		this.time.advance(SECOND.multipliedBy(3));
		assertThat(this.log).containsExactly("failed", "another");
	}

	@Test
	void taskIsNotRetriedIfItFailsAfterCancelingTheTimer() {
		this.next.in(SECOND, () -> failTheFirstTime(this.next::cancel));
		advanceAndFail(SECOND);
		this.time.advance(SECOND.multipliedBy(3));
		assertThat(this.log).containsExactly("failed");
	}

	@Test
	void failedTaskIsRetriedAfterAMinimumDelay() {
		this.next.in(Duration.ZERO, () -> failTheFirstTime(() -> {
		}));
		advanceAndFail(Duration.ZERO);
		this.time.advance(Clock.SHORTEST_PAUSE_AFTER_FAILURE.minusNanos(1));
		assertThat(this.log).containsExactly("failed");
		this.time.advance(Duration.ofNanos(1));
		assertThat(this.log).containsExactly("failed", "done");
	}

	@Test
	void taskSurvivesAnOutOfMemoryErrorDuringRescheduling() {
		this.next.in(SECOND, () -> {
			this.next.in(SECOND, () -> this.log.add("second"));
			this.log.add("first");
		});
		this.isMemoryFull = true;
		for (int i = 0; i < 5; i++) {
			assertThatExceptionOfType(OutOfMemoryError.class).isThrownBy(() -> this.time.advance(SECOND));
		}
		this.isMemoryFull = false;
		this.time.advance(SECOND.multipliedBy(2));
		assertThat(this.log).containsExactly("first", "second");
	}

	@Test
	void pendingTaskRemainsIfReplacingItRunsOutOfMemory() {
		this.next.in(SECOND, () -> this.log.add("old"));
		this.isMemoryFull = true;
		assertThatExceptionOfType(OutOfMemoryError.class)
			.isThrownBy(() -> this.next.in(SECOND, () -> this.log.add("new")));
		this.time.advance(SECOND);
		assertThat(this.log).containsExactly("old");
	}

	private void failTheFirstTime(Runnable before) {
		if (this.log.isEmpty()) {
			before.run();
			this.log.add("failed");
			throw new IllegalStateException("on purpose");
		}
		this.log.add("done");
	}

	private void advanceAndFail(Duration duration) {
		assertThatExceptionOfType(IllegalStateException.class).isThrownBy(() -> this.time.advance(duration));
	}

}
