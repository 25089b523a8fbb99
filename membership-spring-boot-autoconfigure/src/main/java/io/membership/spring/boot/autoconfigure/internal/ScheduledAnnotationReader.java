package io.membership.spring.boot.autoconfigure.internal;

import java.lang.reflect.Method;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;

import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.config.TaskManagementConfigUtils;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.StringUtils;

/**
 * Finds the {@code @Scheduled} annotations of a method, and resolves the placeholders and
 * expressions in their attributes.
 */
public final class ScheduledAnnotationReader {

	private final ConfigurableBeanFactory beans;

	public ScheduledAnnotationReader(ConfigurableBeanFactory beans) {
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

	public ZonedCronExpression cron(Scheduled annotation) {
		String zone = resolve(annotation.zone());
		return new ZonedCronExpression(CronExpression.parse(resolve(annotation.cron())),
				zone.isEmpty() ? ZoneId.systemDefault() : StringUtils.parseTimeZoneString(zone).toZoneId());
	}

	public String resolve(String text) {
		return Objects.requireNonNullElse(new EmbeddedValueResolver(this.beans).resolveStringValue(text), "");
	}

}
