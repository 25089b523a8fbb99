package io.membership.spring.boot.autoconfigure;

import org.springframework.context.PayloadApplicationEvent;
import org.springframework.transaction.event.TransactionalApplicationListener;
import org.springframework.transaction.reactive.TransactionContext;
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

	/** Not every application has transactions. */
	private static final class Transactions {

		private Transactions() {
		}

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
