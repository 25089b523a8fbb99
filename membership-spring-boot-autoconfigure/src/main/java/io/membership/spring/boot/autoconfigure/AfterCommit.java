package io.membership.spring.boot.autoconfigure;

import io.membership.spring.boot.autoconfigure.internal.CurrentTransaction;

/**
 * Does something when the transaction of the caller has committed, and never if it is
 * rolled back.
 *
 * @deprecated a helper of this library that was not meant for programs, and keeps
 * working. Use Spring's {@code @TransactionalEventListener}.
 */
@Deprecated
public final class AfterCommit {

	private AfterCommit() {
	}

	/**
	 * Tells whether there is a transaction to wait for.
	 * @param source the source of an event, which knows its transaction if that is a
	 * reactive one
	 * @return whether {@link #run} waits
	 */
	public static boolean isAwaited(Object source) {
		return CurrentTransaction.existsFor(source);
	}

	/**
	 * Runs a task after the commit, or at once without a transaction.
	 * @param source the source of an event
	 * @param task what to do
	 */
	public static void run(Object source, Runnable task) {
		CurrentTransaction.afterCommit(source, task);
	}

}
