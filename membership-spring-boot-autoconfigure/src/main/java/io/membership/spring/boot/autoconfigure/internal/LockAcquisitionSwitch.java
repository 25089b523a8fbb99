package io.membership.spring.boot.autoconfigure.internal;

/**
 * Lets application tests make this instance release all of its locks, and later allow it
 * to acquire them again.
 */
public interface LockAcquisitionSwitch {

	/**
	 * Allows or forbids this instance to hold locks, and returns once the change is
	 * stored in the database. When locks are forbidden, running jobs lose their locks
	 * too.
	 */
	void setAllowed(boolean allowed);

}
