package io.membership.spring.boot.autoconfigure.internal.exclusive.coordination;

import java.sql.SQLException;

/**
 * Connects the {@link LeaseCoordinator} to the recovery of tasks that ended processes
 * have left unfinished. The coordinator calls it on the heartbeat thread.
 */
public interface RecoveryListener {

	/** Returns the name of the lock whose holder recovers the tasks of this process. */
	String lockName();

	/** Starts any recovery that is due, without waiting for it to finish. */
	void onHeartbeat(LeaseCoordinator coordinator) throws SQLException;

	/** Returns whether a lock has an unfinished task that recovery will restart. */
	boolean hasRestartableTask(String lockName);

}
