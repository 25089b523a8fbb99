package io.membership.spring.boot.autoconfigure.bus;

import java.time.Duration;
import java.util.stream.Stream;

import io.membership.spring.boot.autoconfigure.internal.trace.ClusterEventTracing;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.contributor.Status;
import org.springframework.util.ClassUtils;

/**
 * Runs this instance's turn in a rolling refresh. A turn holds the service's lock while
 * it refreshes the configuration, rebuilds the affected beans and checks the health.
 * Thread-safe.
 */
final class RefreshTurn {

	private static final boolean HEALTH_ENDPOINT_PRESENT = Stream
		.of("org.springframework.boot.actuate.endpoint.EndpointId",
				"org.springframework.boot.health.actuate.endpoint.HealthEndpoint")
		.allMatch((name) -> ClassUtils.isPresent(name, RefreshTurn.class.getClassLoader()));

	private static final Logger logger = LoggerFactory.getLogger(RefreshTurn.class);

	private final ServiceRefreshLock lock;

	private final Duration lockTimeout;

	private final RefreshScopeRebuilder rebuilder;

	private final ClusterEventTracing tracing;

	private final BeanFactory beans;

	private volatile boolean hasLastTurnFailed;

	RefreshTurn(ServiceRefreshLock lock, Duration lockTimeout, RefreshScopeRebuilder rebuilder,
			ClusterEventTracing tracing, BeanFactory beans) {
		this.lock = lock;
		this.lockTimeout = lockTimeout;
		this.rebuilder = rebuilder;
		this.tracing = tracing;
		this.beans = beans;
	}

	/**
	 * Runs a turn.
	 * @param refresh reloads the configuration
	 * @return the reason for the failure, or an empty string for success
	 */
	String run(Refresh refresh) {
		String token;
		try {
			token = this.lock.acquire(this.lockTimeout);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			return "it was interrupted";
		}
		catch (ServiceRefreshLock.UnavailableException ex) {
			return String.valueOf(ex.getMessage());
		}
		this.hasLastTurnFailed = true;
		try {
			String failure = refreshAndCheck(refresh);
			this.hasLastTurnFailed = !failure.isEmpty();
			return failure;
		}
		finally {
			this.lock.release(token, this.hasLastTurnFailed);
		}
	}

	boolean hasLastTurnFailed() {
		return this.hasLastTurnFailed;
	}

	private String refreshAndCheck(Refresh refresh) {
		try {
			Throwable listenerFailure = refresh.run();
			if (listenerFailure != null) {
				return describe(listenerFailure);
			}
			this.rebuilder.rebuild();
			return (HEALTH_ENDPOINT_PRESENT && LocalHealthCheck.isDown(this.beans)) ? "its health is DOWN" : "";
		}
		catch (RuntimeException ex) {
			logger.error("This instance failed to reload its configuration during a rolling refresh (Spring Cloud "
					+ "Bus). It reports the failure to the instance that started the refresh. Fix the cause "
					+ "that the exception below shows, then start the refresh again.", ex);
			this.tracing.recordError(ex);
			return describe(ex);
		}
	}

	/** Omits the exception message, because it may contain a property value. */
	private static String describe(Throwable failure) {
		return failure.getClass().getName() + ", see its log";
	}

	/** Reloads the configuration. */
	@FunctionalInterface
	interface Refresh {

		/** Returns an exception of a listener that has already been logged, if any. */
		@Nullable Throwable run();

	}

	/**
	 * Reads the local health status. This is a separate class so that the JVM loads it
	 * only if the actuator is on the class path.
	 */
	private static final class LocalHealthCheck {

		static boolean isDown(BeanFactory beans) {
			HealthEndpoint endpoint = beans.getBeanProvider(HealthEndpoint.class).getIfUnique();
			return endpoint != null && Status.DOWN.equals(endpoint.health().getStatus());
		}

	}

}
