package io.membership.spring.boot.autoconfigure.bus;

import io.membership.PublishedEvent;
import io.membership.spring.boot.autoconfigure.internal.MeshReceiver;
import io.membership.spring.boot.autoconfigure.internal.TreePublisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.cloud.bus.BusBridge;
import org.springframework.cloud.bus.BusConsumer;
import org.springframework.cloud.bus.BusProperties;
import org.springframework.cloud.bus.ServiceMatcher;
import org.springframework.cloud.bus.event.AckRemoteApplicationEvent;
import org.springframework.cloud.bus.event.Destination;
import org.springframework.cloud.bus.event.RemoteApplicationEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.messaging.converter.MessageConverter;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.util.function.SingletonSupplier;

/**
 * Receives bus events from other members and passes them to Spring Cloud Bus.
 */
final class BusReceiver extends MeshReceiver {

	private static final Logger logger = LoggerFactory.getLogger(BusReceiver.class);

	private final BusMesh mesh;

	private final MessageConverter converter;

	private final ServiceMatcher matcher;

	private final TreePublisher listeners;

	private final OwnTurns turns;

	private final SingletonSupplier<BusConsumer> consumer;

	/**
	 * Creates a receiver.
	 * @param mesh the source of the events
	 * @param converter deserializes the events from JSON
	 * @param matcher identifies this instance on the bus
	 * @param context contains the bus consumer and the listeners
	 */
	BusReceiver(BusMesh mesh, MessageConverter converter, ServiceMatcher matcher, AbstractApplicationContext context) {
		super("membership-bus", mesh.node(), mesh.tracing());
		this.mesh = mesh;
		this.converter = converter;
		this.matcher = matcher;
		this.turns = new OwnTurns(mesh, matcher, context);
		this.listeners = TreePublisher.reporting(context, logger,
				"A listener failed to handle a Spring Cloud Bus event", this.turns::listenerFailed);
		this.consumer = SingletonSupplier.of(() -> consumer(context));
	}

	/**
	 * Returns the consumer for received events. Spring Cloud's default consumer stops at
	 * the first failing listener, so it is replaced with one that calls all listeners. An
	 * application's own subclass is used as it is.
	 */
	private BusConsumer consumer(ApplicationContext context) {
		BusConsumer given = context.getBean(BusConsumer.class);
		return (given.getClass() != BusConsumer.class) ? given
				: new BusConsumer(this.listeners, this.matcher, context.getBeanProvider(BusBridge.class),
						context.getBean(BusProperties.class), context.getBean(Destination.Factory.class));
	}

	@Override
	protected boolean accepts(PublishedEvent event) {
		if (this.turns.givenBy(event) == null && !event.name().equals(this.mesh.eventName())) {
			return false;
		}
		if (!this.mesh.isProtected()) {
			logger.debug("Ignored a bus event from {}. {}", event.origin(), BusMesh.UNPROTECTED);
			return false;
		}
		return true;
	}

	@Override
	protected void receive(PublishedEvent event) {
		Object turn = this.turns.givenBy(event);
		Object read = this.converter.fromMessage(
				new GenericMessage<>(String.valueOf((turn != null) ? turn : event.value())),
				RemoteApplicationEvent.class);
		if (read instanceof RemoteApplicationEvent remote) {
			if (this.matcher.isFromSelf(remote) && !(remote instanceof AckRemoteApplicationEvent)) {
				logger.warn(
						"Spring Cloud Bus ignores an event from {}, because both instances have the same"
								+ " 'spring.cloud.bus.id' ({}). Give each instance a unique ID.",
						event.origin(), this.matcher.getBusId());
			}
			if (turn != null) {
				this.turns.take(remote, this.consumer.obtain());
			}
			else if (!this.turns.wasTaken(remote)) {
				this.consumer.obtain().accept(remote);
			}
		}
	}

	@Override
	public String toString() {
		return this.listeners.toString();
	}

}
