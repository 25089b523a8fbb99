package io.membership.spring.boot.autoconfigure.exclusive.internal.time;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns if this host's clock is far from the database's. Cron jobs follow the host's
 * clock, so they would run early or late.
 */
public final class ClockSkewWarning {

	private static final long MAX_SKEW_MILLIS = 5000;

	private static final Logger logger = LoggerFactory.getLogger(ClockSkewWarning.class);

	private boolean hasWarned;

	/** Warns once, and again only after the clocks have agreed in between. */
	public void check(long hostMillis, long databaseMillis) {
		long skew = hostMillis - databaseMillis;
		if (Math.abs(skew) > MAX_SKEW_MILLIS && !this.hasWarned) {
			this.hasWarned = true;
			logger.warn(
					"The clock of this host is {} s {} the clock of the database. Exclusive cron jobs follow the host's clock, so "
							+ "they may run early or late, or be reported as overdue or missed. Synchronize the clocks.",
					Math.round(Math.abs(skew) / 1000.0), (skew > 0) ? "ahead of" : "behind");
		}
		this.hasWarned &= Math.abs(skew) > MAX_SKEW_MILLIS / 2;
	}

}
