package io.membership.spring.boot.autoconfigure.messages;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.TopicRegistration;
import io.membership.spring.boot.autoconfigure.internal.ShutdownDeadline;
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
import org.springframework.util.Assert;

/**
 * Registers the {@link ClusterRequestHandler} methods before the node joins, so that an
 * instance answers as soon as other members list it. Their requests wait until the
 * application context is refreshed.
 */
final class RequestHandlerRegistrar
		implements SmartInitializingSingleton, ApplicationListener<ApplicationContextEvent>, Ordered, DisposableBean {

	private static final long POLL_MILLIS = 50;

	private final ConfigurableApplicationContext context;

	private final Membership node;

	private final ShutdownDeadline shutdown;

	private final Function<RequestHandler, TypedResponder> responderFactory;

	private final CountDownLatch refreshed = new CountDownLatch(1);

	private final List<TopicRegistration> registrations = new ArrayList<>();

	RequestHandlerRegistrar(ConfigurableApplicationContext context, Membership node, ShutdownDeadline shutdown,
			Function<RequestHandler, TypedResponder> responderFactory) {
		this.context = context;
		this.node = node;
		this.shutdown = shutdown;
		this.responderFactory = responderFactory;
	}

	@Override
	public synchronized void afterSingletonsInstantiated() {
		new RequestHandlerMethods(this.context.getBeanFactory()).find().forEach((description, handler) -> {
			try {
				TypedResponder responder = this.responderFactory.apply(handler);
				this.registrations.add(this.node.messages().respondAsync(handler.topic(), (request) -> {
					awaitRefresh(request.sender());
					return responder.apply(request);
				}));
			}
			catch (RuntimeException ex) {
				throw new IllegalStateException("Cannot register the " + description + ": " + ex.getMessage(), ex);
			}
		});
	}

	/** The startup may itself be waiting for the reply to a request of this instance. */
	private void awaitRefresh(MemberUri sender) {
		try {
			while (this.refreshed.getCount() > 0 && !sender.equals(this.node.myself().uri())
					&& !this.refreshed.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
				Assert.state(this.context.isActive() && !this.shutdown.hasBegun(), "The application failed to start");
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new IllegalStateException("The application is still starting", ex);
		}
	}

	@Override
	public synchronized void onApplicationEvent(ApplicationContextEvent event) {
		if (!this.context.equals(event.getApplicationContext())) {
			return;
		}
		if (event instanceof ContextRefreshedEvent) {
			this.refreshed.countDown();
		}
		else if (event instanceof ContextClosedEvent && usesNodeOfAncestor()) {
			destroy();
		}
	}

	/** If not, the handlers serve until the last lifecycle phase. */
	private boolean usesNodeOfAncestor() {
		return this.context.getBeanNamesForType(Membership.class, true, false).length == 0;
	}

	@Override
	public synchronized void destroy() {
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
