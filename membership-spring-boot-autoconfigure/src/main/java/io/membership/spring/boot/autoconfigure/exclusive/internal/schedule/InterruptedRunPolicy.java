package io.membership.spring.boot.autoconfigure.exclusive.internal.schedule;

import java.util.stream.Stream;

import io.membership.spring.boot.exclusive.Exclusive;

/**
 * Decides whether and how often an exclusive job is run again after an interruption, such
 * as a crash or a lost lock. It does not apply to a job that throws an exception of its
 * own.
 */
public record InterruptedRunPolicy(Repetition repetition, int retries) {

	public static final InterruptedRunPolicy DEFAULT = new InterruptedRunPolicy(Repetition.IF_SAFE, 1);

	public static final InterruptedRunPolicy NEVER = new InterruptedRunPolicy(Repetition.NEVER, 0);

	public static InterruptedRunPolicy of(Exclusive annotation) {
		if (!annotation.catchUp()) {
			return NEVER;
		}
		Repetition repetition = annotation.resumable() ? Repetition.ALWAYS : Repetition.IF_SAFE;
		return new InterruptedRunPolicy(repetition, annotation.retries());
	}

	/** Returns whether the job makes up for a missed scheduled time by running late. */
	public boolean catchesUp() {
		return this.repetition != Repetition.NEVER;
	}

	/**
	 * The kinds of interrupted runs that are repeated. The names are stored in the
	 * database.
	 */
	public enum Repetition {

		NEVER,

		/**
		 * Repeats a run in two cases only. Either the run committed nothing, or the run
		 * stopped cleanly after {@code Lease.isValid()} returned {@code false}.
		 */
		IF_SAFE,

		ALWAYS;

		/**
		 * Parses a name from the database. An unknown name, written by a newer release of
		 * this library, maps to {@link #NEVER}.
		 */
		public static Repetition parse(String name) {
			return Stream.of(values()).filter((value) -> value.name().equals(name)).findAny().orElse(NEVER);
		}

	}

}
