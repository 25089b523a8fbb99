package io.membership.spring.boot.autoconfigure.internal.exclusive.schedule;

/**
 * The trigger time, cause and attempt number of one run.
 *
 * @param time the trigger time, in milliseconds since 1970
 * @param missed how many trigger times since the previous run had no run
 * @param policy the retry policy, with the retries that remain after this attempt
 * @param resumed whether an earlier attempt has committed
 */
public record RunTrigger(long time, String cause, int missed, int attempt, RetryPolicy policy, boolean resumed) {

	public static final String SCHEDULE = "schedule";

	public static final String REQUEST = "request";

	public static final String CALL = "call";

	public static RunTrigger first(long time, String cause, int missed, RetryPolicy policy) {
		return new RunTrigger(time, cause, missed, 1, policy, false);
	}

}
