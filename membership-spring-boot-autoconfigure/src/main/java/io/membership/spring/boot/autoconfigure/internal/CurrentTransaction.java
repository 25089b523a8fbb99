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
	 * Runs a task if the commit fails. The database may still have committed, with only
	 * its response lost.
	 */
	public static void ifOutcomeUnknown(Runnable task) {
		if (exists()) {
			UnknownOutcomeSynchronization.register(task);
		}
	}

	/**
	 * Detects a commit with an unknown outcome. Spring reacts to most commit failures
	 * with a rollback, which can succeed on a new connection without undoing anything. A
	 * reported rollback is therefore reliable only if no commit was attempted.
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
		 * Spring does not call this method if the synchronization was registered during
		 * the commit, for example by a JPA flush. The outcome then counts as unknown.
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
