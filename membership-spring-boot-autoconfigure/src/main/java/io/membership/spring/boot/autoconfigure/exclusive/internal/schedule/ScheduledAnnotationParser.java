package io.membership.spring.boot.autoconfigure.exclusive.internal.schedule;

import java.lang.reflect.Method;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

import io.membership.spring.boot.autoconfigure.exclusive.internal.time.DatabaseClock;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.format.annotation.DurationFormat;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.config.TaskManagementConfigUtils;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.StringUtils;

/**
 * Reads the schedule of a method from its {@code @Scheduled} annotations.
 */
public final class ScheduledAnnotationParser {

	/**
	 * The longest period that is treated as a recurring schedule. Some applications set a
	 * huge period, such as {@link Long#MAX_VALUE}, to run a job once after each startup.
	 * Such a job is treated as having no schedule.
	 */
	private static final Duration MAX_PERIOD = Duration.ofDays(3650);

	private final ConfigurableListableBeanFactory beans;

	public ScheduledAnnotationParser(ConfigurableListableBeanFactory beans) {
		this.beans = beans;
	}

	/**
	 * Returns a method's {@code @Scheduled} annotations, except those whose cron
	 * expression is disabled. Returns an empty list if scheduling is not enabled in the
	 * application context.
	 */
	public List<Scheduled> annotations(Method method) {
		if (!this.beans.containsLocalBean(TaskManagementConfigUtils.SCHEDULED_ANNOTATION_PROCESSOR_BEAN_NAME)) {
			return List.of();
		}
		return AnnotatedElementUtils.getMergedRepeatableAnnotations(method, Scheduled.class, Schedules.class)
			.stream()
			.filter((annotation) -> !resolve(annotation.cron()).equals(Scheduled.CRON_DISABLED))
			.toList();
	}

	public boolean isCron(Scheduled annotation) {
		return !resolve(annotation.cron()).isEmpty();
	}

	/**
	 * Returns the schedule that the annotations define. Two cases are supported: all
	 * annotations have cron expressions, or there is a single annotation with a recurring
	 * interval. An interval cannot be combined with other schedules, because it would be
	 * impossible to tell which schedule caused a call.
	 * @return the schedule, or {@code null} if the case is not supported
	 */
	public @Nullable JobSchedule schedule(List<Scheduled> annotations, DatabaseClock clock) {
		if (annotations.stream().allMatch(this::isCron)) {
			return new CronSchedule(CronTriggerTimes.of(annotations.stream().map(this::cron).toList()),
					Clock.systemUTC());
		}
		Scheduled only = annotations.get(0);
		Duration delay = duration(only.fixedDelay(), only.fixedDelayString(), only.timeUnit());
		Duration rate = duration(only.fixedRate(), only.fixedRateString(), only.timeUnit());
		Duration initial = duration(only.initialDelay(), only.initialDelayString(), only.timeUnit());
		Duration period = delay.isNegative() ? rate : delay;
		if (annotations.size() > 1 || period.isNegative() || period.compareTo(MAX_PERIOD) > 0) {
			return null;
		}
		return new IntervalSchedule(period, delay.isNegative(), initial.isNegative() ? Duration.ZERO : initial,
				clock::millis);
	}

	public CronTriggerTimes.ZonedExpression cron(Scheduled annotation) {
		String zone = resolve(annotation.zone());
		return new CronTriggerTimes.ZonedExpression(CronExpression.parse(resolve(annotation.cron())),
				zone.isEmpty() ? ZoneId.systemDefault() : StringUtils.parseTimeZoneString(zone).toZoneId());
	}

	/**
	 * Parses a duration attribute. The result is negative if the attribute is not set.
	 */
	private Duration duration(long amount, String text, TimeUnit unit) {
		String resolved = resolve(text);
		return resolved.isEmpty() ? Duration.of(amount, unit.toChronoUnit()) : DurationFormatterUtils
			.detectAndParse(resolved, DurationFormat.Unit.fromChronoUnit(unit.toChronoUnit()));
	}

	private String resolve(String text) {
		return Objects.requireNonNullElse(new EmbeddedValueResolver(this.beans).resolveStringValue(text), "");
	}

}
