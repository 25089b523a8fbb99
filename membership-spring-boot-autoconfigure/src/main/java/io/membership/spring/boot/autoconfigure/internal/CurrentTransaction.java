package io.membership.spring.boot.autoconfigure.internal;

import org.springframework.context.PayloadApplicationEvent;
import org.springframework.transaction.event.TransactionalApplicationListener;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Queries the current thread's Spring transaction and registers callbacks on it. The
 * methods also work if {@code spring-tx} is not on the class path.
 */
public final class CurrentTransaction {

	private static final boolean SPRING_TX_PRESENT = ClassUtils.isPresent(
			"org.springframework.transaction.event.TransactionalApplicationListener",
			CurrentTransaction.class.getClassLoader());

	private CurrentTransaction() {
	}

	public static boolean exists() {
		return existsFor(CurrentTransaction.class);
	}

	/**
	 * Returns whether a transaction is active for an event source. A reactive transaction
	 * is not bound to the thread, so Spring passes its context as the source of the
	 * event.
	 */
	public static boolean existsFor(Object source) {
		return SPRING_TX_PRESENT && SpringTxDelegate.isActive(source);
	}

	/**
	 * Runs a task after the commit, or immediately if no transaction is active. After a
	 * rollback, the task does not run.
	 */
	public static void afterCommit(Object source, Runnable task) {
		if (existsFor(source)) {
			SpringTxDelegate.runAfterCommit(source, task);
		}
		else {
			task.run();
		}
	}

	public static boolean isWritable() {
		return exists() && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
	}

	/**
	 * Runs a task if the commit of the current transaction fails. The outcome is then
	 * unknown: the database may have committed, and only its response was lost.
	 */
	public static void ifOutcomeUnknown(Runnable task) {
		if (exists()) {
			UnknownOutcomeSynchronization.register(task);
		}
	}

	/**
	 * Detects a commit with an unknown outcome. After most commit failures, Spring tries
	 * a rollback and reports the transaction as rolled back. That rollback may run on a
	 * new connection and undo nothing. This class therefore trusts a reported rollback
	 * only if no commit was attempted.
	 */
	private static final class UnknownOutcomeSynchronization implements TransactionSynchronization {

		private final Runnable task;

		private boolean isCommitting;

		private boolean isRollingBack;

		private UnknownOutcomeSynchronization(Runnable task) {
			this.task = task;
		}

		static void register(Runnable task) {
			TransactionSynchronizationManager.registerSynchronization(new UnknownOutcomeSynchronization(task));
		}

		@Override
		public void beforeCommit(boolean readOnly) {
			this.isCommitting = true;
		}

		/**
		 * Records whether the transaction is rolling back without a commit attempt.
		 * Spring skips this method if this synchronization was registered during the
		 * commit, for example by a JPA flush. A reported rollback then counts as an
		 * unknown outcome.
		 */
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

	/** Isolates the references to {@code spring-tx}, which is an optional dependency. */
	private static final class SpringTxDelegate {

		static boolean isActive(Object source) {
			return source instanceof TransactionContext || (TransactionSynchronizationManager.isSynchronizationActive()
					&& TransactionSynchronizationManager.isActualTransactionActive());
		}

		static void runAfterCommit(Object source, Runnable task) {
			TransactionalApplicationListener.<Runnable>forPayload(Runnable::run)
				.onApplicationEvent(new PayloadApplicationEvent<>(source, task));
		}

	}

}
