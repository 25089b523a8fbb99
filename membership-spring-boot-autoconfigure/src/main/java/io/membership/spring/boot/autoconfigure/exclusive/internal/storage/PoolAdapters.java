package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Wrapper;
import java.util.List;

import javax.sql.DataSource;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.ReflectionHints;
import org.springframework.aot.hint.TypeReference;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The calls that {@link PoolEviction} needs beyond JDBC. They are reflective, because the
 * pools are not dependencies. If one fails, the pool's own checks remain.
 * <p>
 * HikariCP's public {@code evictConnection} is not used. It loses the slot if a routing
 * {@code DataSource} leads to another pool by then, and makes {@code close} fail.
 */
public final class PoolAdapters {

	private static final List<Handle> HANDLES = List.of(
			new Handle(new Call("com.zaxxer.hikari.pool.ProxyConnection", "getPoolEntry"),
					new Call("com.zaxxer.hikari.pool.PoolEntry", "markEvicted")),
			new Handle(new Call("io.agroal.pool.wrapper.ConnectionWrapper", "getHandler"),
					new Call("io.agroal.pool.ConnectionHandler", "setFlushOnly")));

	/** Tomcat 11.0.14 does not yet check whether a returned connection is closed. */
	private static final Call TOMCAT_DISCARD = new Call("org.apache.tomcat.jdbc.pool.PooledConnection", "setDiscarded",
			List.of("boolean"));

	private static final Call AGROAL_FLUSH_MODE = new Call("io.agroal.api.AgroalDataSource$FlushMode", "valueOf",
			List.of("java.lang.String"));

	private static final Call AGROAL_FLUSH = new Call("io.agroal.api.AgroalDataSource", "flush",
			List.of(AGROAL_FLUSH_MODE.type()));

	private static final String H2_CONNECTION = "org.h2.jdbc.JdbcConnection";

	private static final ClassLoader LOADER = PoolAdapters.class.getClassLoader();

	private static final Logger logger = LoggerFactory.getLogger(PoolAdapters.class);

	private PoolAdapters() {
	}

	public static void registerHints(ReflectionHints hints, @Nullable ClassLoader loader) {
		for (Handle handle : HANDLES) {
			handle.getEntry().registerHint(hints, loader);
			handle.mark().registerHint(hints, loader);
		}
		List.of(TOMCAT_DISCARD, AGROAL_FLUSH_MODE, AGROAL_FLUSH).forEach((call) -> call.registerHint(hints, loader));
		hints.registerTypeIfPresent(loader, H2_CONNECTION);
	}

	/** Returns whether this is a handle of HikariCP or Agroal. */
	static boolean isHandle(Connection connection) {
		return HANDLES.stream().anyMatch((known) -> known.matches(connection));
	}

	/**
	 * Makes the pool remove a connection when it is returned. Returns whether the pool is
	 * known and has been told.
	 */
	static boolean markForEviction(Connection handle, Connection outermost) {
		try {
			for (Handle known : HANDLES) {
				if (known.matches(handle)) {
					known.mark().invoke(known.getEntry().invoke(handle));
					return true;
				}
			}
			Object tomcatEntry = unwrap(outermost, TOMCAT_DISCARD.type());
			if (tomcatEntry != null) {
				TOMCAT_DISCARD.invoke(tomcatEntry, true);
				return true;
			}
		}
		catch (ReflectiveOperationException | RuntimeException ex) {
			logger.debug("Could not mark a connection for eviction from its pool", ex);
		}
		return false;
	}

	static boolean isAgroal(DataSource pool) {
		return unwrap(pool, AGROAL_FLUSH.type()) != null;
	}

	/**
	 * Makes Agroal replace each of its connections once that is idle. By default, Agroal
	 * would keep a dead connection indefinitely.
	 */
	static void flushIfAgroal(DataSource pool) {
		Object agroal = unwrap(pool, AGROAL_FLUSH.type());
		try {
			if (agroal != null) {
				AGROAL_FLUSH.invoke(agroal, AGROAL_FLUSH_MODE.invoke(null, "GRACEFUL"));
			}
		}
		catch (ReflectiveOperationException | RuntimeException ex) {
			logger.debug("Could not flush the connection pool", ex);
		}
	}

	static @Nullable Connection unwrapH2(Connection connection) {
		return (unwrap(connection, H2_CONNECTION) instanceof Connection h2) ? h2 : null;
	}

	/** Does not ask {@code isWrapperFor}, because Tomcat denies wrapping its entry. */
	private static @Nullable Object unwrap(Wrapper wrapper, String typeName) {
		try {
			Class<?> type = ClassUtils.forName(typeName, LOADER);
			Object unwrapped = wrapper.unwrap(type);
			return type.isInstance(unwrapped) ? unwrapped : null;
		}
		catch (ClassNotFoundException | SQLException | RuntimeException ex) {
			return null;
		}
	}

	/** The calls that lead from a pool's handle to its entry, and mark that entry. */
	private record Handle(Call getEntry, Call mark) {

		boolean matches(Connection connection) {
			String type = this.getEntry.type();
			return ClassUtils.isPresent(type, LOADER)
					&& ClassUtils.resolveClassName(type, LOADER).isInstance(connection);
		}

	}

	private record Call(String type, String name, List<String> parameters) {

		Call(String type, String name) {
			this(type, name, List.of());
		}

		@Nullable Object invoke(@Nullable Object target, @Nullable Object... arguments) throws ReflectiveOperationException {
			Method method = ClassUtils.forName(this.type, LOADER)
				.getDeclaredMethod(this.name,
						this.parameters.stream()
							.map((parameter) -> ClassUtils.resolveClassName(parameter, LOADER))
							.toArray(Class<?>[]::new));
			ReflectionUtils.makeAccessible(method);
			return method.invoke(target, arguments);
		}

		void registerHint(ReflectionHints hints, @Nullable ClassLoader loader) {
			hints.registerTypeIfPresent(loader, this.type, (hint) -> hint.withMethod(this.name,
					this.parameters.stream().map(TypeReference::of).toList(), ExecutableMode.INVOKE));
		}

	}

}
