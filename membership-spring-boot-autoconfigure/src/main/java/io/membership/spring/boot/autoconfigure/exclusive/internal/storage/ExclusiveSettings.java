package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import java.time.Duration;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.sql.init.DatabaseInitializationMode;

/**
 * An immutable copy of the {@code membership.exclusive} properties. The internal packages
 * use it so that they do not depend on the package of the auto-configuration.
 *
 * @param dataSource the name of the {@code DataSource} bean, or {@code null} for the
 * default one
 */
public record ExclusiveSettings(Duration lease, Duration commitTimeout, int historySize, Duration overdueAfter,
		@Nullable String dataSource, DatabaseInitializationMode initializeSchema, String tablePrefix) {

	public static final String PREFIX = "membership.exclusive";

}
