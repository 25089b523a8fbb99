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
 * Performs this instance's step of a rolling refresh and reports the result. Each refresh
 * runs once, even if the coordinator repeats its request. Used only on the bus thread.
 */
final class OwnTurns {

	private static final int REMEMBERED = 64;

	private static final boolean HAS_HEALTH = Stream
		.of("org.springframework.boot.actuate.endpoint.EndpointId",
				"org.springframework.boot.health.actuate.endpoint.HealthEndpoint")
		.allMatch((name) -> ClassUtils.isPresent(name, OwnTurns.class.getClassLoader()));

	private static final Logger logger = LoggerFactory.getLogger(OwnTurns.class);

	private final BusMesh mesh;

	private final ServiceMatcher matcher;

	private final BeanFactory beans;

	/**
	 * The results of recent refreshes by refresh ID: the reason for the failure, or an
	 * empty string for success.
	 */
	private final Map<String, String> taken = new LinkedHashMap<>();

	private volatile @Nullable Throwable failure;

	OwnTurns(BusMesh mesh, ServiceMatcher matcher, BeanFactory beans) {
		this.mesh = mesh;
		this.matcher = matcher;
		this.beans = beans;
	}

	/**
	 * Returns the JSON of the refresh event if the given event asks this instance to
	 * refresh, otherwise {@code null}.
	 */
	@Nullable Object givenBy(PublishedEvent event) {
		return (event.name().equals(Turns.TURN) && event.value() instanceof List<?> said && said.size() == 2
				&& this.mesh.node().myself().uri().toString().equals(said.get(0))) ? said.get(1) : null;
	}

	boolean wasTaken(RemoteApplicationEvent refresh) {
		return this.taken.containsKey(refresh.getId());
	}

	/** Passes the refresh event to the bus and publishes the result. */
	void take(RemoteApplicationEvent refresh, Consumer<RemoteApplicationEvent> bus) {
		Turns.say(this.mesh, Turns.TAKEN, refresh.getId(),
				this.taken.computeIfAbsent(refresh.getId(), (id) -> attempt(refresh, bus)));
		if (this.taken.size() > REMEMBERED) {
			this.taken.remove(this.taken.keySet().iterator().next());
		}
	}

	void listenerFailed(Throwable thrown) {
		this.failure = thrown;
		this.mesh.tracing().failed(thrown);
	}

	private String attempt(RemoteApplicationEvent refresh, Consumer<RemoteApplicationEvent> bus) {
		this.failure = null;
		try {
			bus.accept(refresh);
			if (this.failure == null && HAS_HEALTH && this.matcher.isForSelf(refresh) && OwnHealth.isDown(this.beans)) {
				return "its health is DOWN";
			}
		}
		catch (RuntimeException ex) {
			logger.error("This instance failed its step of a rolling refresh", ex);
			listenerFailed(ex);
		}
		Throwable thrown = this.failure;
		// The exception message is omitted because it may contain a property value
		return (thrown != null) ? thrown.getClass().getName() + ", see its log" : "";
	}

	/** Nested so that it is loaded only if the actuator is on the class path. */
	private static final class OwnHealth {

		static boolean isDown(BeanFactory beans) {
			HealthEndpoint endpoint = beans.getBeanProvider(HealthEndpoint.class).getIfUnique();
			return endpoint != null && Status.DOWN.equals(endpoint.health().getStatus());
		}

	}

}
