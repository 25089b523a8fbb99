package io.membership.spring.boot.exclusive;

import io.membership.spring.boot.autoconfigure.internal.CurrentLease;

/**
 * What allows one run of {@link ExclusiveWork}. Thread-safe.
 */
public interface Lease {

	/**
	 * Returns the lease of the run on this thread.
	 * @return that of the innermost run
	 * @throws IllegalStateException if the thread runs no exclusive work
	 */
	static Lease current() {
		Lease lease = CurrentLease.get();
		if (lease == null) {
			throw new IllegalStateException(
					"This thread runs no exclusive work. @Exclusive applies to calls through the bean only.");
		}
		return lease;
	}

	/**
	 * Returns the name of the work.
	 * @return the name
	 */
	String work();

	/**
	 * Returns a fencing token: another system can refuse what comes with a lower one than
	 * it has seen.
	 * @return a number that grows each time the work changes hands
	 */
	long epoch();

	/**
	 * Tells whether to go on, without a statement. Ask before each piece of long work.
	 * Only the commit is sure.
	 * @return {@code false} if the run is over, the work is lost, or the database does
	 * not answer
	 */
	boolean isValid();

}
