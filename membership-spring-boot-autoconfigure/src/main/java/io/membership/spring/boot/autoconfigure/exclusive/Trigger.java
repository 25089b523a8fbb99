package io.membership.spring.boot.autoconfigure.exclusive;

/**
 * The trigger time, cause and attempt number of one run.
 *
 * @param time the trigger time, in milliseconds since 1970
 * @param missed how many trigger times since the previous run had no run
 * @param policy the retry policy, with the retries that remain after this attempt
 * @param resumed whether an earlier attempt has committed
 */
record Trigger(long time, String cause, int missed, int attempt, RetryPolicy policy, boolean resumed) {

	static final String SCHEDULE = "schedule";

	static final String REQUEST = "request";

	static final String CALL = "call";

	static Trigger first(long time, String cause, int missed, RetryPolicy policy) {
		return new Trigger(time, cause, missed, 1, policy, false);
	}

}
