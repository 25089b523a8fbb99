package io.membership.spring.boot.autoconfigure.internal;

import java.lang.reflect.Method;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.config.ConfigurableBeanFactory;

/**
 * Warns if the cron time of a {@code @Scheduled} method is skipped or repeated when
 * daylight saving time begins or ends. An application context warns once for each method
 * and cron time, even if several features check the method. Thread-safe.
 */
public final class DaylightSavingCheck {

	private static final Logger logger = LoggerFactory.getLogger(DaylightSavingCheck.class);

	private static final String BEAN_NAME = "membership.daylightSavingCheck";

	private final Set<Schedule> warnedSchedules = ConcurrentHashMap.newKeySet();

	private DaylightSavingCheck() {
	}

	/**
	 * Checks a method of a bean in the given factory. Ignores a schedule that cannot be
	 * read, because Spring decides whether that is an error.
	 */
	public static void check(Method method, ConfigurableBeanFactory beans) {
		ScheduledAnnotationReader reader = new ScheduledAnnotationReader(beans);
		try {
			reader.annotations(method)
				.stream()
				.filter(reader::isCron)
				.map(reader::cron)
				.filter((expression) -> expression.isAffectedByClockChange(Instant.now()))
				.forEach((expression) -> of(beans).warnOnce(method, expression));
		}
		catch (RuntimeException ex) {
			logger.debug("Could not check a schedule for daylight saving time: method={}", method, ex);
		}
	}

	/**
	 * Returns the instance that the features of a context share. It is registered at the
	 * first warning, so other applications do not have the bean.
	 */
	private static DaylightSavingCheck of(ConfigurableBeanFactory beans) {
		if (!beans.containsSingleton(BEAN_NAME)) {
			beans.registerSingleton(BEAN_NAME, new DaylightSavingCheck());
		}
		return beans.getBean(BEAN_NAME, DaylightSavingCheck.class);
	}

	private void warnOnce(Method method, ZonedCronExpression expression) {
		if (this.warnedSchedules.add(new Schedule(method, expression))) {
			logger.warn("A scheduled job is skipped or runs twice when daylight saving time begins or ends: "
					+ "method={}.{} cron='{}' zone={}. Set @Scheduled(zone = \"UTC\"), or choose a time outside the changeover.",
					method.getDeclaringClass().getSimpleName(), method.getName(), expression.cron(), expression.zone());
		}
	}

	private record Schedule(Method method, ZonedCronExpression expression) {
	}

}
