package io.membership.spring.boot.exclusive;

import org.springframework.dao.ConcurrencyFailureException;

/**
 * Thrown instead of a commit when the instance no longer holds the lock. Spring then
 * rolls the transaction back. The rollback cannot undo implicit commits, such as those of
 * {@code TRUNCATE} and other DDL statements on MySQL and MariaDB.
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

}
