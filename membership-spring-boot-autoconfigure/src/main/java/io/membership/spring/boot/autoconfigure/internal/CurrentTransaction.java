package io.membership.spring.boot.autoconfigure.internal;

import org.springframework.context.PayloadApplicationEvent;
import org.springframework.transaction.event.TransactionPhase;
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
	 * Returns whether an event with the given source is being published inside a
	 * transaction. This is true if the current thread has a transaction, or if the source
	 * is a reactive {@code TransactionContext}. Reactive transactions are not bound to a
	 * thread, so Spring passes them as the event's source.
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
			SpringTxDelegate.run(false, source, task);
		}
		else {
			task.run();
		}
	}

	/**
	 * Runs a task after the commit or the rollback of the transaction that
	 * {@link #existsFor} has found.
	 */
	public static void afterCompletion(Object source, Runnable task) {
		SpringTxDelegate.run(true, source, task);
	}

	/** Spring also runs callbacks for a scope without a transaction, as with SUPPORTS. */
	public static boolean acceptsCallbacks() {
		return SPRING_TX_PRESENT && TransactionSynchronizationManager.isSynchronizationActive();
	}

	/**
	 * Unlike {@link #exists}, this is still true in the callbacks after the completion,
	 * during which a transaction keeps its connection.
	 */
	public static boolean holdsResources() {
		return SPRING_TX_PRESENT && TransactionSynchronizationManager.isActualTransactionActive();
	}

	public static boolean isWritable() {
		return exists() && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
	}

	/**
	 * Registers a task that runs if the commit of the current transaction fails. After
	 * such a failure, the outcome is unknown: the database may have committed, and its
	 * response may have been lost. Does nothing if no transaction is active.
	 */
	public static void ifOutcomeUnknown(Runnable task) {
		if (exists()) {
			UnknownOutcomeSynchronization.register(task);
		}
	}

	/**
	 * Detects a commit with an unknown outcome. After most commit failures, Spring
	 * attempts a rollback and reports the transaction as rolled back. That report can be
	 * wrong: the commit may have succeeded, and the rollback may have run on a new
	 * connection. This class therefore treats a rollback that follows a commit attempt as
	 * an unknown outcome.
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
		 * Records whether the transaction is ending with an ordinary rollback. A rollback
		 * is ordinary if no commit was attempted before it.
		 * <p>
		 * Spring does not call this method if the synchronization was registered in the
		 * middle of a commit, for example during a JPA flush. In that case, {@code
		 * isRollingBack} stays {@code false}. A later rollback then counts as an unknown
		 * outcome. That is correct, because a commit was attempted.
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

		static void run(boolean evenAfterRollback, Object source, Runnable task) {
			TransactionPhase phase = evenAfterRollback ? TransactionPhase.AFTER_COMPLETION
					: TransactionPhase.AFTER_COMMIT;
			TransactionalApplicationListener.<Runnable>forPayload(phase, Runnable::run)
				.onApplicationEvent(new PayloadApplicationEvent<>(source, task));
		}

	}

}
