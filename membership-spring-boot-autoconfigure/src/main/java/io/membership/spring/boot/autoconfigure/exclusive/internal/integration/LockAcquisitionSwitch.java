package io.membership.spring.boot.autoconfigure.exclusive.internal.integration;

/**
 * Lets application tests make this instance release all of its locks, and later allow it
 * to acquire them again.
 */
public interface LockAcquisitionSwitch {

	/**
	 * Sets whether this instance may hold locks. Passing {@code false} releases all
	 * locks, including those of running jobs. The method returns once the change is
	 * stored in the database.
	 */
	void setAllowed(boolean allowed);

}
