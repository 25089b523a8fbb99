package io.membership.faults;

import java.util.Locale;

/**
 * Prints the time since its creation, for the measurements in the documentation.
 */
final class Stopwatch {

	private final long begin = System.nanoTime();

	/** Prints the elapsed time with a label. */
	void took(String what) {
		System.out.printf(Locale.ROOT, "measured: %s: %.2f s%n", what, (System.nanoTime() - this.begin) / 1e9);
	}

}
