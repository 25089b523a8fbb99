package io.membership.spring.boot.autoconfigure.bus;

import java.nio.charset.StandardCharsets;

import io.membership.EventRejectedException;
import io.membership.InvalidPayloadException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.bus.BusBridge;
import org.springframework.cloud.bus.BusConsumer;
import org.springframework.cloud.bus.BusProperties;
import org.springframework.cloud.bus.event.AckRemoteApplicationEvent;
import org.springframework.cloud.bus.event.RefreshRemoteApplicationEvent;
import org.springframework.cloud.bus.event.RemoteApplicationEvent;

/**
 * A {@link BusBridge} that sends Spring Cloud Bus events to all cluster members. If the
 * application has no node, events stay local.
 * <p>
 * Acknowledgments are sent only when bus tracing is enabled, because every instance that
 * receives an event would broadcast one.
 */
final class MeshBusBridge implements BusBridge {

	private static final Logger logger = LoggerFactory.getLogger(MeshBusBridge.class);

	private final ObjectProvider<BusMesh> mesh;

	private final ObjectProvider<Turns> turns;

	private final ObjectProvider<BusConsumer> consumer;

	private final JsonMapper jsonMapper;

	private final BusProperties properties;

	/**
	 * Creates a bridge.
	 * @param mesh the transport, available only if the application has a node
	 * @param turns the coordinator, available only if rolling refresh is enabled
	 * @param consumer receives this instance's own events, as it would from a broker
	 * @param jsonMapper serializes the events
	 * @param properties determine whether bus tracing is enabled
	 */
	MeshBusBridge(ObjectProvider<BusMesh> mesh, ObjectProvider<Turns> turns, ObjectProvider<BusConsumer> consumer,
			JsonMapper jsonMapper, BusProperties properties) {
		this.mesh = mesh;
		this.turns = turns;
		this.consumer = consumer;
		this.jsonMapper = jsonMapper;
		this.properties = properties;
	}

	@Override
	public void send(RemoteApplicationEvent event) {
		boolean isTraced = this.properties.getTrace().isEnabled();
		if (event instanceof AckRemoteApplicationEvent ack) {
			if (isTraced) {
				this.mesh.ifAvailable((bus) -> confirm(bus, ack));
			}
			return;
		}
		this.mesh.ifAvailable((bus) -> publish(bus, event));
		if (isTraced) {
			this.consumer.ifAvailable((back) -> back.accept(event));
		}
	}

	private void confirm(BusMesh bus, AckRemoteApplicationEvent ack) {
		try {
			publish(bus, ack);
		}
		catch (IllegalStateException | EventRejectedException ex) {
			logger.debug("Failed to send the bus acknowledgment {}", ack, ex);
		}
	}

	private void publish(BusMesh bus, RemoteApplicationEvent event) {
		if (!bus.isProtected()) {
			throw new RefusedException(BusMesh.UNPROTECTED, null);
		}
		String json = this.jsonMapper.writeValueAsString(event);
		try {
			Turns inTurn = (event instanceof RefreshRemoteApplicationEvent) ? this.turns.getIfAvailable() : null;
			if (inTurn != null) {
				inTurn.give(event.getId(), json);
			}
			else {
				bus.publish(bus.eventName(), json);
			}
		}
		catch (InvalidPayloadException ex) {
			throw new RefusedException("Cannot send " + event.getClass().getSimpleName()
					+ " to other instances, because its JSON has " + json.getBytes(StandardCharsets.UTF_8).length
					+ " bytes. Split it into several events, or change the configuration source and call busrefresh. "
					+ ex.getMessage(), ex);
		}
	}

	/**
	 * Thrown when a bus event cannot be delivered through the cluster. The message
	 * contains no secrets, so it can be returned to an HTTP client.
	 */
	static final class RefusedException extends IllegalStateException {

		private static final long serialVersionUID = 1L;

		RefusedException(String message, @Nullable Throwable cause) {
			super(message, cause);
		}

	}

}
