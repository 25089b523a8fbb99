package io.membership.spring.boot.autoconfigure.internal;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;

import org.springframework.scheduling.support.CronExpression;

/** A cron expression and the time zone in which it is evaluated. */
public record ZonedCronExpression(CronExpression cron, ZoneId zone) {

	/**
	 * Returns whether one of the zone's next two clock changes skips or repeats the only
	 * trigger time of its day. A job with several times on that day runs again soon.
	 */
	boolean isAffectedByClockChange(Instant now) {
		ZoneOffsetTransition first = this.zone.getRules().nextTransition(now);
		ZoneOffsetTransition second = (first != null) ? this.zone.getRules().nextTransition(first.getInstant()) : null;
		return (first != null && isAffectedBy(first)) || (second != null && isAffectedBy(second));
	}

	private boolean isAffectedBy(ZoneOffsetTransition change) {
		LocalDateTime start = change.isGap() ? change.getDateTimeBefore() : change.getDateTimeAfter();
		LocalDateTime time = this.cron.next(start.toLocalDate().atStartOfDay().minusSeconds(1));
		if (time == null || !change.equals(this.zone.getRules().getTransition(time))) {
			return false;
		}
		LocalDateTime following = this.cron.next(time);
		return following == null || following.toLocalDate().isAfter(time.toLocalDate());
	}

}
