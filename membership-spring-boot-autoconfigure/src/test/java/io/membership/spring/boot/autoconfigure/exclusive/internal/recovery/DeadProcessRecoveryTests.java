package io.membership.spring.boot.autoconfigure.exclusive.internal.recovery;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

import io.membership.concurrent.Threads;
import io.membership.spring.boot.autoconfigure.exclusive.internal.coordination.LeaseCoordinator;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot;
import org.junit.jupiter.api.Test;
import org.mockito.MockedStatic;

import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.mockStatic;
import static org.mockito.Mockito.never;

/** Tests for {@link DeadProcessRecovery}. */
class DeadProcessRecoveryTests {

	/**
	 * The scan would register the locks of other processes' tasks, and repeat at each
	 * heartbeat.
	 */
	@Test
	void instanceScansForOrphanedTasksOnlyWhileItAcceptsWork() throws SQLException {
		AbstractTaskRecovery tasks = mock();
		given(tasks.runsUnderLocks()).willReturn(true);
		LeaseCoordinator coordinator = mock(RETURNS_DEEP_STUBS);
		given(coordinator.session().snapshot()).willReturn(ExclusiveTablesSnapshot.EMPTY);
		DeadProcessRecovery recovery = new DeadProcessRecovery(mock(), mock(), mock(), mock(), List.of(),
				List.of(tasks), Duration.ofMinutes(1), () -> 0);
		try (MockedStatic<Threads> threads = mockStatic(Threads.class)) {
			threads.when(() -> Threads.create(any(), any())).thenReturn(new Thread(() -> {
			}));
			given(coordinator.declinesWork()).willReturn(true);
			recovery.onHeartbeat(coordinator);
			threads.verify(() -> Threads.create(any(), any()), never());
			given(coordinator.declinesWork()).willReturn(false);
			recovery.onHeartbeat(coordinator);
			threads.verify(() -> Threads.create(eq("membership-exclusive-orphans"), any()));
		}
	}

}
