package io.membership.benchmark;

import java.time.Duration;

/**
 * What one product has done in one round of calls by key, in all of its JVMs.
 *
 * @param calls the number of confirmed calls
 * @param delay their median delay, or zero if they were not timed
 * @param time the time until the last reply
 * @param compilerTime how long the JIT compilers have worked
 * @param allocatedBytes the bytes that the JVMs have allocated
 * @param cpuSeconds the CPU time of the JVMs, without that of a database
 */
record KeyRound(long calls, Duration delay, Duration time, Duration compilerTime, long allocatedBytes,
		double cpuSeconds) {

	/** A figure that is saved for each round. */
	enum Figure {

		PER_SECOND("per second"), PER_CPU_SECOND("thousands per CPU second"), DELAY("median microseconds"),
		COMPILER("milliseconds of the JIT compiler"), GARBAGE("allocated bytes of each");

		private final String title;

		Figure(String title) {
			this.title = title;
		}

		/** Returns the name under which this figure of a load is saved. */
		String metric(KeyLoad load) {
			return load.title() + ", " + this.title;
		}

		double of(KeyRound round) {
			return switch (this) {
				case PER_SECOND -> round.calls * 1e9 / round.time.toNanos();
				case PER_CPU_SECOND -> round.calls / 1e3 / round.cpuSeconds;
				case DELAY -> round.delay.toNanos() / 1e3;
				case COMPILER -> (double) round.compilerTime.toMillis();
				case GARBAGE -> (double) round.allocatedBytes / round.calls;
			};
		}

		/** Returns a ratio that is above 1 if the first round was faster. */
		double ratio(KeyRound ours, KeyRound peer) {
			return (this == DELAY) ? of(peer) / of(ours) : of(ours) / of(peer);
		}

	}

}
