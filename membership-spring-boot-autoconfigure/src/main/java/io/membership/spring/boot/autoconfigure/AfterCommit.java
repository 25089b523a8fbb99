package io.membership.spring.boot.autoconfigure;

import io.membership.spring.boot.autoconfigure.internal.CurrentTransaction;

/**
 * Runs a task after the caller's transaction has committed, and never after a rollback.
 *
 * @deprecated this internal utility was public by mistake. It keeps working, but
 * applications should use Spring's {@code TransactionalEventListener}.
 */
@Deprecated
public final class AfterCommit {

	private AfterCommit() {
	}

	/**
	 * Returns whether a transaction is active, so that {@link #run} would defer its task.
	 * @param source the source of an application event; in a reactive transaction, the
	 * {@code TransactionContext}
	 * @return whether a transaction is active
	 */
	public static boolean isAwaited(Object source) {
		return CurrentTransaction.existsFor(source);
	}

	/**
	 * Runs a task after the commit, or immediately if no transaction is active.
	 * @param source the source of an application event; in a reactive transaction, the
	 * {@code TransactionContext}
	 * @param task the task to run
	 */
	public static void run(Object source, Runnable task) {
		CurrentTransaction.afterCommit(source, task);
	}

}
