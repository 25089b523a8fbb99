package io.membership.spring.boot.autoconfigure.exclusive.internal.coordination;

import java.sql.SQLException;

/**
 * The hook through which the {@link LeaseCoordinator} triggers task recovery, which
 * finishes the tasks that a dead process left behind. The methods are called on the
 * thread that renews the lease.
 */
public interface TaskRecoveryHook {

	/**
	 * Returns the name of the recovery lock. If this process dies, the instance that
	 * holds the recovery lock recovers its tasks.
	 */
	String lockName();

	/** Starts any recovery that is due, without waiting for it to finish. */
	void onHeartbeat(LeaseCoordinator coordinator) throws SQLException;

	/**
	 * Returns whether a job with the given lock has started a task, such as a Spring
	 * Batch execution, that is unfinished and will be restarted.
	 */
	boolean hasRestartableTask(String lockName);

}
