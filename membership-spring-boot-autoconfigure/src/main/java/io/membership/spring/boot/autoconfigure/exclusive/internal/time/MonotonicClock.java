package io.membership.spring.boot.autoconfigure.exclusive.internal.time;

import java.util.concurrent.TimeUnit;

/**
 * Measures how much time has passed in this process, for example since a lease was
 * renewed. Changes of the wall clock do not affect it.
 */
@FunctionalInterface
public interface MonotonicClock {

	MonotonicClock SYSTEM = () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime());

	/** Returns the milliseconds since an arbitrary origin. */
	long millis();

}
