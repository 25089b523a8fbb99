package io.membership.spring.boot.autoconfigure.exclusive.internal.job;

/**
 * The advice with which several messages about exclusive jobs end. A step that has
 * conditions is left to the manual, so that the two cannot disagree.
 */
public final class JobAdvice {

	/** Neither the fencing token nor {@code retries = 0} prevents every duplicate. */
	public static final String UNFENCED_WRITES = "See docs/exclusive.md#writes-that-are-not-fenced.";

	/** A limit that is too short rolls a long transaction back at every trigger time. */
	static final String TIME_LIMIT = "See docs/exclusive.md#time-limit.";

	/** A new run starts from the beginning, so the earlier work must be checked first. */
	public static final String INTERRUPTED_RUN = "See docs/runbooks.md#membershipjobinterrupted.";

	/** The old job needs its name in an earlier deployment than the new one. */
	public static final String RENAMED_JOB = "See docs/exclusive.md#rename-reschedule-or-remove-a-job.";

	private JobAdvice() {
	}

}
