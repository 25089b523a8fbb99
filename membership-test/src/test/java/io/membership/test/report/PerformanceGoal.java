package io.membership.test.report;

/**
 * A performance goal and its measured result.
 *
 * @param description the description of the goal
 * @param measured the measured values, formatted for the report
 * @param met whether the goal is met
 */
public record PerformanceGoal(String description, String measured, boolean met) {

	public String verdict() {
		return this.met ? "met" : "**missed**";
	}

	/** Returns a goal that is met if the measured value does not exceed the limit. */
	public static PerformanceGoal atMost(String description, double limit, double measured, String unit) {
		return new PerformanceGoal(description,
				ReportNumberFormat.count(measured) + (Double.isFinite(measured) ? " " + unit : "").stripTrailing(),
				measured <= limit);
	}

}
