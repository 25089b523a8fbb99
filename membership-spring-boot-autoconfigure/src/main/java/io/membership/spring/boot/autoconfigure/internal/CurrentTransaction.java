package io.membership.spring.boot.autoconfigure.internal;

import org.springframework.context.PayloadApplicationEvent;
import org.springframework.transaction.event.TransactionalApplicationListener;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * The transaction of the caller's thread. Not every application has the classes for one.
 */
public final class CurrentTransaction {

	private static final boolean TRANSACTIONS = ClassUtils.isPresent(
			"org.springframework.transaction.event.TransactionalApplicationListener",
			CurrentTransaction.class.getClassLoader());

	private CurrentTransaction() {
	}

	public static boolean exists() {
		return existsFor(CurrentTransaction.class);
	}

	/** The source of an event knows its transaction if that is a reactive one. */
	public static boolean existsFor(Object source) {
		return TRANSACTIONS && Transactions.isActive(source);
	}

	/**
	 * Runs a task after the commit, never after a rollback, and at once without a
	 * transaction.
	 */
	public static void afterCommit(Object source, Runnable task) {
		if (existsFor(source)) {
			Transactions.await(source, task);
		}
		else {
			task.run();
		}
	}

	public static boolean mayWrite() {
		return exists() && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
	}

	/**
	 * Runs a task if the commit fails: the database may have done it, and only its answer
	 * is lost.
	 */
	public static void ifOutcomeUnknown(Runnable task) {
		if (exists()) {
			FailedCommit.register(task);
		}
	}

	/**
	 * Spring answers most failures of a commit with a rollback, which succeeds on a new
	 * connection and undoes nothing. So a rollback is only sure if no commit was tried.
	 */
	private static final class FailedCommit implements TransactionSynchronization {

		private final Runnable task;

		private boolean isCommitting;

		private boolean isRollingBack;

		private FailedCommit(Runnable task) {
			this.task = task;
		}

		static void register(Runnable task) {
			TransactionSynchronizationManager.registerSynchronization(new FailedCommit(task));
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

	/** Not every application has transactions. */
	private static final class Transactions {

		static boolean isActive(Object source) {
			return source instanceof TransactionContext || (TransactionSynchronizationManager.isSynchronizationActive()
					&& TransactionSynchronizationManager.isActualTransactionActive());
		}

		static void await(Object source, Runnable task) {
			TransactionalApplicationListener.<Runnable>forPayload(Runnable::run)
				.onApplicationEvent(new PayloadApplicationEvent<>(source, task));
		}

	}

}
