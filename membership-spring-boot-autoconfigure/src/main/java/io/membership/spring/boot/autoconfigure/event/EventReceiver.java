package io.membership.spring.boot.autoconfigure.event;

import java.util.Map;

import io.membership.MembershipObserver;
import io.membership.PublishedEvent;
import io.membership.PublishedEventListener;
import io.membership.spring.boot.autoconfigure.PayloadMapper;
import io.membership.spring.boot.autoconfigure.event.EventObserver.Outcome;
import io.membership.spring.boot.autoconfigure.internal.TreePublisher;
import io.membership.spring.boot.event.ClusterEvent;
import io.membership.spring.boot.event.RemoteEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ApplicationContext;
import org.springframework.context.support.AbstractApplicationContext;

/**
 * Publishes the {@link ClusterEvent}s of other instances here, as {@link RemoteEvent}.
 */
final class EventReceiver implements PublishedEventListener {

	private static final Logger logger = LoggerFactory.getLogger(EventReceiver.class);

	private final ObjectProvider<PayloadMapper> mapper;

	private final ApplicationContext context;

	private final ObjectProvider<EventObserver> observers;

	private final EventTypes types;

	private final TreePublisher listeners;

	EventReceiver(ObjectProvider<PayloadMapper> mapper, AbstractApplicationContext context, EventTypes types,
			ObjectProvider<EventObserver> observers) {
		this.mapper = mapper;
		this.context = context;
		this.observers = observers;
		this.types = types;
		this.listeners = new TreePublisher(context, (failure) -> {
			logger.error("A listener failed at an event of another instance", failure);
			if (context.isActive()) {
				context.getBeanProvider(MembershipObserver.class).forEach(MembershipObserver::listenerFailed);
			}
		});
	}

	@Override
	public void onPublished(PublishedEvent event) {
		EventName name = EventName.parse(event.name());
		if (EventName.isReserved(event.name()) || !name.isFor(this.context.getEnvironment())) {
			return;
		}
		PayloadMapper available = this.mapper.getIfAvailable();
		Class<?> type = (available != null) ? this.types.get(name.name()) : null;
		if (available == null || type == null) {
			logger.debug("No type here has the name of an event: name={} origin={}", event.name(), event.origin());
			count(event, Outcome.UNKNOWN);
			return;
		}
		Object payload = read(available, event, type);
		if (payload != null) {
			count(event, Outcome.HEARD);
			this.listeners.publishEvent(new RemoteEvent<>(this.context, payload, event.origin()));
		}
	}

	private @Nullable Object read(PayloadMapper available, PublishedEvent event, Class<?> type) {
		Object value = event.value();
		try {
			return available.read((value != null) ? value : Map.of(), type);
		}
		catch (RuntimeException ex) {
			logger.warn("Cannot read an event of another instance: name={} origin={} type={}", event.name(),
					event.origin(), type.getName(), ex);
			count(event, Outcome.UNREADABLE);
			return null;
		}
	}

	@Override
	public String toString() {
		return this.listeners.toString();
	}

	private void count(PublishedEvent event, Outcome outcome) {
		this.observers.forEach((observer) -> observer.count(EventName.parse(event.name()).name(), outcome));
	}

}
