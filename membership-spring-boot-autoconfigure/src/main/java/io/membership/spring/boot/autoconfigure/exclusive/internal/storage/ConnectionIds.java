package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.util.ClassUtils;

/** Reads the id that a driver has received for a connection at the login. */
public final class ConnectionIds {

	/** The connection types of the drivers, and their methods that return the id. */
	public static final Map<String, String> DRIVER_METHODS = Map.of("org.postgresql.PGConnection", "getBackendPID",
			"org.mariadb.jdbc.Connection", "getThreadId", "com.mysql.cj.MysqlConnection", "getId");

	private static final Logger logger = LoggerFactory.getLogger(ConnectionIds.class);

	private static final List<Method> GETTERS = findGetters(ConnectionIds.class.getClassLoader());

	private ConnectionIds() {
	}

	private static List<Method> findGetters(ClassLoader loader) {
		return DRIVER_METHODS.entrySet()
			.stream()
			.filter((driver) -> ClassUtils.isPresent(driver.getKey(), loader))
			.map((driver) -> ClassUtils.getMethodIfAvailable(ClassUtils.resolveClassName(driver.getKey(), loader),
					driver.getValue()))
			.filter(Objects::nonNull)
			.toList();
	}

	/** Returns the id of a connection, or 0 if it is unknown. This sends nothing. */
	public static long of(Connection connection) {
		try {
			for (Method getter : GETTERS) {
				Class<?> type = getter.getDeclaringClass();
				if (connection.isWrapperFor(type) && getter.invoke(connection.unwrap(type)) instanceof Number id) {
					return id.longValue();
				}
			}
		}
		catch (SQLException | ReflectiveOperationException | RuntimeException ex) {
			logger.debug("Could not read the id of a database connection", ex);
		}
		return 0;
	}

}
