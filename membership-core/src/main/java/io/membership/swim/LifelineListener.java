package io.membership.swim;

/** Hears what becomes of a lifeline. */
@FunctionalInterface
public interface LifelineListener {

	/** Called when the other end has proven who it is. */
	default void opened() {
	}

	/**
	 * Called when there is no lifeline any more.
	 * @param wasOpen whether there was one, and it broke without a goodbye
	 */
	void over(boolean wasOpen);

}
