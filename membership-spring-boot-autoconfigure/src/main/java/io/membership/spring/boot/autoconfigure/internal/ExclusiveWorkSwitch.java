package io.membership.spring.boot.autoconfigure.internal;

/**
 * Lets tests of applications take all exclusive work away, and give it back.
 */
public interface ExclusiveWorkSwitch {

	/**
	 * Returns when the database knows it. Runs under way lose their lease with the work.
	 */
	void setAllowed(boolean allowed);

}
