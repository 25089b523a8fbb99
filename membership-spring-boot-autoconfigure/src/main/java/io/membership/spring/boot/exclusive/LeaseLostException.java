package io.membership.spring.boot.exclusive;

import org.springframework.dao.ConcurrencyFailureException;

/**
 * Thrown instead of a commit when the instance no longer holds the lock. Spring then
 * rolls the transaction back. That cannot undo what the database has already committed
 * implicitly, as MySQL and MariaDB do for {@code TRUNCATE} and other DDL statements.
 * <p>
 * This is not a {@code TransactionException}, after which Spring would not roll back.
 */
public class LeaseLostException extends ConcurrencyFailureException {

	private static final long serialVersionUID = 1L;

	/**
	 * Creates an exception.
	 * @param lease the lease that was lost
	 */
	public LeaseLostException(Lease lease) {
		super("The commit was refused, because epoch " + lease.epoch() + " of the exclusive work '" + lease.work()
				+ "' is over. Earlier commits of this run remain, including implicit ones such as that of TRUNCATE.");
	}

}
