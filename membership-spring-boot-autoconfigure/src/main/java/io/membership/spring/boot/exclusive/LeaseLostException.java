package io.membership.spring.boot.exclusive;

import org.springframework.dao.ConcurrencyFailureException;

/**
 * A transaction is rolled back, because its process no longer holds the work. This is no
 * {@code TransactionException}, after which Spring would not roll back.
 */
public class LeaseLostException extends ConcurrencyFailureException {

	private static final long serialVersionUID = 1L;

	/**
	 * Creates an exception.
	 * @param lease what is lost
	 */
	public LeaseLostException(Lease lease) {
		super("Not committed: epoch " + lease.epoch() + " of the exclusive work '" + lease.work() + "' is over");
	}

}
