package io.membership.spring.boot.autoconfigure.internal.exclusive.schedule;

import java.util.stream.Stream;

import io.membership.spring.boot.exclusive.Exclusive;

/**
 * When and how often an interrupted run of a job is repeated.
 */
public record RetryPolicy(Repetition repetition, int retries) {

	public static final RetryPolicy DEFAULT = new RetryPolicy(Repetition.IF_SAFE, 1);

	public static final RetryPolicy NEVER = new RetryPolicy(Repetition.NEVER, 0);

	public static RetryPolicy of(Exclusive annotation) {
		return !annotation.catchUp() ? NEVER : new RetryPolicy(
				annotation.resumable() ? Repetition.ALWAYS : Repetition.IF_SAFE, annotation.retries());
	}

	/** Whether a trigger time that was missed is run late. */
	public boolean catchesUp() {
		return this.repetition != Repetition.NEVER;
	}

	/**
	 * The kinds of interrupted runs that are repeated. The names are stored in the
	 * database.
	 */
	public enum Repetition {

		NEVER,

		/** Repeats only runs that committed nothing, or that stopped on request. */
		IF_SAFE,

		ALWAYS;

		/**
		 * Parses a stored name. An unknown name from a later version maps to
		 * {@link #NEVER}.
		 */
		public static Repetition parse(String name) {
			return Stream.of(values()).filter((value) -> value.name().equals(name)).findAny().orElse(NEVER);
		}

	}

}
