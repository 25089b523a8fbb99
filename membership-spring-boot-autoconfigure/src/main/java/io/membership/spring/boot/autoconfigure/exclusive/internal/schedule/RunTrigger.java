package io.membership.spring.boot.autoconfigure.exclusive.internal.schedule;

/**
 * Describes why a run of a job was started, and which attempt it is.
 *
 * @param time the time for which the run was scheduled, in milliseconds since 1970
 * @param cause what started the run: {@link #SCHEDULE}, {@link #REQUEST} or {@link #CALL}
 * @param missed how many scheduled times were missed since the previous run
 * @param attempt the number of this attempt, starting at 1
 * @param policy the retry policy. Its retry count is the number of retries that remain
 * after this attempt.
 * @param resumed whether an earlier attempt for the same scheduled time has committed a
 * transaction
 */
public record RunTrigger(long time, String cause, int missed, int attempt, InterruptedRunPolicy policy,
		boolean resumed) {

	public static final String SCHEDULE = "schedule";

	public static final String REQUEST = "request";

	public static final String CALL = "call";

	public static RunTrigger first(long time, String cause, int missed, InterruptedRunPolicy policy) {
		return new RunTrigger(time, cause, missed, 1, policy, false);
	}

}
