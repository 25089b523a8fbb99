package io.membership.spring.boot.exclusive;

import org.springframework.dao.ConcurrencyFailureException;

/**
 * Thrown instead of a commit when the instance no longer holds the lock. Spring then
 * rolls the transaction back. The rollback cannot undo implicit commits, such as those of
 * {@code TRUNCATE} and other DDL statements on MySQL and MariaDB.
 * <p>
 * It is also thrown for any exception of a run that has exceeded its
 * {@linkplain Exclusive#timeLimit() time limit}. That exception is then the cause. A
 * retry of an exclusive method, as by {@code @Retryable}, gets this exception instead of
 * calling the method if the lock is lost or the time limit has passed.
 * <p>
 * This class does not extend {@code TransactionException}, because Spring would not roll
 * back after an exception of that type.
 */
public class LeaseLostException extends ConcurrencyFailureException {

	private static final long serialVersionUID = 1L;

	/**
	 * Creates an exception.
	 * @param lease the lease that was lost
	 */
	public LeaseLostException(Lease lease) {
		super("The commit was refused, because this instance no longer holds the lock '" + lease.work() + "' (epoch "
				+ lease.epoch()
				+ "). Earlier commits of this run remain, including implicit commits by statements such as TRUNCATE.");
	}

	/**
	 * Creates an exception for a run that has ended with another exception.
	 * @param message says why the lease was lost
	 * @param cause the exception that the run has thrown
	 */
	public LeaseLostException(String message, Throwable cause) {
		super(message, cause);
	}

}
