package io.membership.spring.boot.autoconfigure;

import org.springframework.context.PayloadApplicationEvent;
import org.springframework.transaction.event.TransactionalApplicationListener;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Does something when the transaction of the caller has committed, and never if it is
 * rolled back.
 */
public final class AfterCommit {

	private static final boolean TRANSACTIONS = ClassUtils.isPresent(
			"org.springframework.transaction.event.TransactionalApplicationListener",
			AfterCommit.class.getClassLoader());

	private AfterCommit() {
	}

	/**
	 * Tells whether there is a transaction to wait for.
	 * @param source the source of an event, which knows its transaction if that is a
	 * reactive one
	 * @return whether {@link #run} waits
	 */
	public static boolean isAwaited(Object source) {
		return TRANSACTIONS && Transactions.isActive(source);
	}

	/**
	 * Runs a task after the commit, or at once without a transaction.
	 * @param source the source of an event
	 * @param task what to do
	 */
	public static void run(Object source, Runnable task) {
		if (isAwaited(source)) {
			Transactions.await(source, task);
		}
		else {
			task.run();
		}
	}

	/**
	 * Runs a task after the commit, or at once without a transaction, and another if the
	 * commit fails: the database may have done it, and only its answer is lost.
	 * @param source the source of an event
	 * @param task what to do
	 * @param inDoubt what to do if nobody knows whether the transaction has committed
	 */
	public static void run(Object source, Runnable task, Runnable inDoubt) {
		run(source, task);
		if (TRANSACTIONS && Transactions.isOnThisThread()) {
			Doubt.register(inDoubt);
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

	/** Not every application has transactions. */
	private static final class Transactions {

		private Transactions() {
		}

		static boolean isActive(Object source) {
			return source instanceof TransactionContext || isOnThisThread();
		}

		static boolean isOnThisThread() {
			return TransactionSynchronizationManager.isSynchronizationActive()
					&& TransactionSynchronizationManager.isActualTransactionActive();
		}

		static void await(Object source, Runnable task) {
			TransactionalApplicationListener.<Runnable>forPayload(Runnable::run)
				.onApplicationEvent(new PayloadApplicationEvent<>(source, task));
		}

	}

}
