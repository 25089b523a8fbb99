package io.membership.spring.boot.autoconfigure.bus;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.membership.PublishedEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.contributor.Status;
import org.springframework.cloud.bus.ServiceMatcher;
import org.springframework.cloud.bus.event.RemoteApplicationEvent;
import org.springframework.util.ClassUtils;

/**
 * Performs this instance's step of a rolling refresh. When the coordinating member sends
 * a request, this class refreshes the local configuration and reports the result. A
 * repeated request does not cause a second refresh. Used only on the thread that receives
 * Spring Cloud Bus events.
 */
final class RollingRefreshParticipant {

	private static final int MAX_REMEMBERED_RESULTS = 64;

	private static final boolean HEALTH_ENDPOINT_PRESENT = Stream
		.of("org.springframework.boot.actuate.endpoint.EndpointId",
				"org.springframework.boot.health.actuate.endpoint.HealthEndpoint")
		.allMatch((name) -> ClassUtils.isPresent(name, RollingRefreshParticipant.class.getClassLoader()));

	private static final Logger logger = LoggerFactory
		.getLogger("io.membership.spring.boot.autoconfigure.bus.OwnTurns");

	private final ClusterBusTransport transport;

	private final ServiceMatcher matcher;

	private final BeanFactory beans;

	/**
	 * The results of recent refreshes by refresh ID: the reason for the failure, or an
	 * empty string for success.
	 */
	private final Map<String, String> results = new LinkedHashMap<>();

	private volatile @Nullable Throwable failure;

	RollingRefreshParticipant(ClusterBusTransport transport, ServiceMatcher matcher, BeanFactory beans) {
		this.transport = transport;
		this.matcher = matcher;
		this.beans = beans;
	}

	/**
	 * Returns the JSON of the refresh event if the given event asks this instance to
	 * refresh, otherwise {@code null}.
	 */
	@Nullable Object requestedRefresh(PublishedEvent event) {
		return (event.name().equals(RollingRefreshCoordinator.REQUEST_EVENT) && event.value() instanceof List<?> fields
				&& fields.size() == 2 && this.transport.node().myself().uri().toString().equals(fields.get(0)))
						? fields.get(1) : null;
	}

	boolean wasPerformed(RemoteApplicationEvent refresh) {
		return this.results.containsKey(refresh.getId());
	}

	/**
	 * Passes the refresh event to the bus and publishes the result. If this refresh has
	 * already run, this method only publishes the stored result again.
	 */
	void perform(RemoteApplicationEvent refresh, Consumer<RemoteApplicationEvent> bus) {
		RollingRefreshCoordinator.tryPublish(this.transport, RollingRefreshCoordinator.RESULT_EVENT, refresh.getId(),
				this.results.computeIfAbsent(refresh.getId(), (id) -> runRefresh(refresh, bus)));
		if (this.results.size() > MAX_REMEMBERED_RESULTS) {
			this.results.remove(this.results.keySet().iterator().next());
		}
	}

	void onListenerFailure(Throwable thrown) {
		this.failure = thrown;
		this.transport.tracing().recordError(thrown);
	}

	private String runRefresh(RemoteApplicationEvent refresh, Consumer<RemoteApplicationEvent> bus) {
		this.failure = null;
		try {
			bus.accept(refresh);
			if (this.failure == null && HEALTH_ENDPOINT_PRESENT && this.matcher.isForSelf(refresh)
					&& LocalHealthCheck.isDown(this.beans)) {
				return "its health is DOWN";
			}
		}
		catch (RuntimeException ex) {
			logger.error("This instance failed to reload its configuration during a rolling refresh (Spring Cloud "
					+ "Bus). It reports the failure to the instance that started the refresh. Fix the cause "
					+ "that the exception below shows, then start the refresh again.", ex);
			onListenerFailure(ex);
		}
		Throwable thrown = this.failure;
		// The exception message is omitted because it may contain a property value
		return (thrown != null) ? thrown.getClass().getName() + ", see its log" : "";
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
