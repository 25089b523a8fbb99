package io.membership.test.report;

import java.util.Locale;

/**
 * Formats numbers for reports, independently of the locale.
 */
public final class ReportNumberFormat {

	private ReportNumberFormat() {
	}

	/** Formats seconds with two decimal places. */
	public static String seconds(double seconds) {
		return fixed(seconds, 2);
	}

	/**
	 * Formats a number with about three significant digits, and a whole number without
	 * decimal places.
	 */
	public static String count(double value) {
		if (value == Math.rint(value) || Math.abs(value) >= 100) {
			return fixed(value, 0);
		}
		return fixed(value, (Math.abs(value) >= 10) ? 1 : 2);
	}

	public static String percent(double share) {
		return Double.isNaN(share) ? "–" : fixed(share * 100, 1) + " %";
	}

	public static String fixed(double value, int digits) {
		if (Double.isNaN(value)) {
			return "–";
		}
		if (Double.isInfinite(value)) {
			return "never";
		}
		return String.format(Locale.ROOT, "%,." + digits + "f", value);
	}

}
