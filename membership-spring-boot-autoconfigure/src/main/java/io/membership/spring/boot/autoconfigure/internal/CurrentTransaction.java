package io.membership.spring.boot.autoconfigure.internal;

import io.membership.spring.boot.autoconfigure.AfterCommit;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The transaction of the caller's thread. Not every application has the classes for one.
 */
public final class CurrentTransaction {

	private CurrentTransaction() {
	}

	public static boolean exists() {
		return AfterCommit.isAwaited(CurrentTransaction.class);
	}

	public static boolean mayWrite() {
		return exists() && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
	}

	/**
	 * Runs a task if the commit fails: the database may have done it, and only its answer
	 * is lost.
	 */
	public static void ifInDoubt(Runnable task) {
		if (exists()) {
			Doubt.register(task);
		}
	}

	/**
	 * Spring answers most failures of a commit with a rollback, which succeeds on a new
	 * connection and undoes nothing. So a rollback is only sure if no commit was tried.
	 */
	private static final class Doubt implements TransactionSynchronization {

		private final Runnable task;

		private boolean isCommitting;

		private boolean isRollingBack;

		private Doubt(Runnable task) {
			this.task = task;
		}

		static void register(Runnable task) {
			TransactionSynchronizationManager.registerSynchronization(new Doubt(task));
		}

		@Override
		public void beforeCommit(boolean readOnly) {
			this.isCommitting = true;
		}

		/** Not called for what is registered during the commit, as a flush may. */
		@Override
		public void beforeCompletion() {
			this.isRollingBack = !this.isCommitting;
		}

		@Override
		public void afterCompletion(int status) {
			if (status == STATUS_UNKNOWN || (status == STATUS_ROLLED_BACK && !this.isRollingBack)) {
				this.task.run();
			}
		}

	}

}
