package io.membership.spring.boot.autoconfigure.messages;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

import io.membership.Membership;
import io.membership.Messages;
import io.membership.TopicRegistration;
import io.membership.spring.boot.autoconfigure.internal.ShutdownOrder;
import io.membership.spring.boot.messages.ClusterRequestHandler;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.Ordered;

/**
 * Registers the {@link ClusterRequestHandler} methods with the node, from the refresh of
 * the application context until the node stops.
 */
final class RequestHandlerRegistrar
		implements SmartInitializingSingleton, ApplicationListener<ApplicationContextEvent>, Ordered, DisposableBean {

	private final ConfigurableApplicationContext context;

	private final Supplier<Messages> engine;

	private final Function<RequestHandler, TypedResponder> responderFactory;

	private final Map<String, TypedResponder> responders = new LinkedHashMap<>();

	private final List<TopicRegistration> registrations = new ArrayList<>();

	RequestHandlerRegistrar(ConfigurableApplicationContext context, Supplier<Messages> engine,
			Function<RequestHandler, TypedResponder> responderFactory) {
		this.context = context;
		this.engine = engine;
		this.responderFactory = responderFactory;
	}

	@Override
	public synchronized void afterSingletonsInstantiated() {
		new RequestHandlerMethods(this.context.getBeanFactory()).find().forEach((description, handler) -> {
			try {
				this.responders.put(handler.topic(), this.responderFactory.apply(handler));
				announce(handler.topic());
			}
			catch (RuntimeException ex) {
				throw new IllegalStateException("Cannot register the " + description + ": " + ex.getMessage(), ex);
			}
		});
	}

	/**
	 * Registers a placeholder and removes it again. The node thereby validates the topic
	 * and its own settings before the web server starts. It also keeps announcing the
	 * topic, so other members need not wait for gossip once the handler is registered.
	 */
	private void announce(String topic) {
		this.engine.get().respond(topic, (request) -> {
			throw new IllegalStateException("The application is still starting");
		}).close();
	}

	@Override
	public synchronized void onApplicationEvent(ApplicationContextEvent event) {
		if (!this.context.equals(event.getApplicationContext())) {
			return;
		}
		if (event instanceof ContextRefreshedEvent && this.registrations.isEmpty()) {
			this.responders.forEach(
					(topic, responder) -> this.registrations.add(this.engine.get().respondAsync(topic, responder)));
		}
		else if (event instanceof ContextClosedEvent && usesNodeOfAncestor()) {
			destroy();
		}
	}

	/** If not, the node stops before the beans, and the handlers serve until then. */
	private boolean usesNodeOfAncestor() {
		return this.context.getBeanNamesForType(Membership.class, true, false).length == 0;
	}

	@Override
	public synchronized void destroy() {
		this.responders.clear();
		this.registrations.forEach(TopicRegistration::close);
		this.registrations.clear();
	}

	@Override
	public boolean supportsAsyncExecution() {
		return false;
	}

	@Override
	public int getOrder() {
		return ShutdownOrder.WITHDRAW;
	}

}
