package io.membership.spring.boot.autoconfigure.exclusive.internal.recovery;

import java.time.Duration;
import java.util.Set;

import io.membership.concurrent.Threads;
import io.membership.spring.boot.autoconfigure.exclusive.internal.job.LocalLockState;
import io.membership.spring.boot.autoconfigure.exclusive.internal.job.LockRegistry;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot;
import io.membership.spring.boot.exclusive.ExclusiveWork;
import org.junit.jupiter.api.Test;
import org.mockito.MockedStatic;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.then;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.mockStatic;

/** Tests how {@link LockScopedTaskRecovery} handles a shortage of threads. */
class LockScopedTaskRecoveryTests {

	private final AbstractTaskRecovery tasks = mock();

	private final LockRegistry registry = mock();

	private final ExclusiveWork work = mock();

	private final LockScopedTaskRecovery recovery = new LockScopedTaskRecovery(this.tasks, this.registry, this.work,
			Duration.ofMinutes(1), () -> 0);

	@Test
	void recoveryWhoseThreadCannotStartIsRetriedAtTheNextHeartbeat() {
		LocalLockState lock = mock();
		given(lock.name()).willReturn("import");
		given(lock.isHeld()).willReturn(true);
		given(this.registry.lock("import")).willReturn(lock);
		given(this.tasks.locksWithOrphans()).willReturn(Set.of("import"));
		try (MockedStatic<Threads> threads = mockStatic(Threads.class)) {
			threads.when(() -> Threads.create(any(), any()))
				.thenAnswer((call) -> new InlineThread(call.getArgument(1)));
			threads.when(() -> Threads.create(eq("membership-exclusive-recovery"), any()))
				.thenThrow(new OutOfMemoryError("on purpose"))
				.thenAnswer((call) -> new InlineThread(call.getArgument(1)));
			assertThatExceptionOfType(OutOfMemoryError.class)
				.isThrownBy(() -> this.recovery.onHeartbeat(ExclusiveTablesSnapshot.EMPTY));
			this.recovery.onHeartbeat(ExclusiveTablesSnapshot.EMPTY);
		}
		then(this.work).should().run(eq("import"), any());
	}

	/** Runs its task on the thread that starts it. */
	private static final class InlineThread extends Thread {

		private final Runnable task;

		InlineThread(Runnable task) {
			this.task = task;
		}

		@Override
		public synchronized void start() {
			this.task.run();
		}

	}

}
