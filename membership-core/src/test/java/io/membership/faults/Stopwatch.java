package io.membership.faults;

import java.util.Locale;

/**
 * Prints the time since its creation, for the measurements in the documentation.
 */
final class Stopwatch {

	private final long begin = System.nanoTime();

	/** Prints the elapsed time with a label. */
	void print(String label) {
		System.out.printf(Locale.ROOT, "measured: %s: %.2f s%n", label, (System.nanoTime() - this.begin) / 1e9);
	}

}
