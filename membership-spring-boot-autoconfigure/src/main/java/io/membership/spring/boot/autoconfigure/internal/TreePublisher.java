package io.membership.spring.boot.autoconfigure.internal;

import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;

import io.membership.MemberRemovedEvent;
import io.membership.MemberStatusChangedEvent;
import io.membership.MemberUri;
import io.membership.MembershipEvent;
import io.membership.MembershipListener;
import io.membership.MembershipObserver;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.ApplicationEventMulticaster;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.context.event.SmartApplicationListener;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.transaction.event.TransactionalApplicationListener;
import org.springframework.util.ClassUtils;
import org.springframework.util.ErrorHandler;
import org.springframework.util.StringUtils;

/**
 * Publishes to the listeners of all {@linkplain ContextTree contexts} of an application,
 * once to each, and one event at a time. A listener that fails does not keep the event
 * from the others. A context that starts later first hears how things stand. Thread-safe;
 * as a text it names the listener that is called at the moment.
 */
public final class TreePublisher implements MembershipListener, ApplicationEventPublisher {

	private final AbstractApplicationContext context;

	private final ContextTree tree;

	private final ErrorHandler errorHandler;

	private final Map<AbstractApplicationContext, Audience> audiences = new LinkedHashMap<>();

	/** How things stand: an event for each subject. */
	private final Map<Object, Object> state = Collections.synchronizedMap(new LinkedHashMap<>());

	private final Runnable greeter;

	private volatile @Nullable ApplicationListener<?> called;

	/**
	 * Creates a publisher.
	 * @param context the context of the node
	 * @param errorHandler is told what listeners throw
	 */
	public TreePublisher(AbstractApplicationContext context, ErrorHandler errorHandler) {
		// The start of a context waits for no listener
		this(context, errorHandler, (task) -> ContextTimer.daemon(task, "membership-context-events").start());
	}

	/**
	 * Creates a publisher whose listeners have a thread.
	 * @param context the context of the node
	 * @param errorHandler is told what listeners throw
	 * @param thread tells contexts that start later how things stand
	 */
	public TreePublisher(AbstractApplicationContext context, ErrorHandler errorHandler, Executor thread) {
		this.greeter = () -> thread.execute(this::greet);
		this.context = context;
		this.tree = ContextTree.of(context);
		this.errorHandler = errorHandler;
	}

	/** Returns a publisher that logs and counts what listeners throw. */
	public static TreePublisher reporting(AbstractApplicationContext context, Logger logger, String message) {
		return reporting(context, logger, message, (failure) -> {
		});
	}

	/** Returns a publisher that also tells somebody what listeners throw. */
	public static TreePublisher reporting(AbstractApplicationContext context, Logger logger, String message,
			ErrorHandler also) {
		return new TreePublisher(context, (failure) -> {
			also.handleError(failure);
			logger.error(message, failure);
			if (context.isActive()) {
				context.getBeanProvider(MembershipObserver.class).forEach(MembershipObserver::listenerFailed);
			}
		});
	}

	/** To a context that starts later each member is new. */
	@Override
	public synchronized void onEvent(MembershipEvent event) {
		this.tree.whenGrown(this.greeter);
		greet();
		MemberUri uri = event.member().uri();
		if (event instanceof MemberRemovedEvent) {
			this.state.remove(uri);
		}
		else {
			MembershipEvent cause = (!(event instanceof MemberStatusChangedEvent)
					&& this.state.get(uri) instanceof MembershipEvent earlier) ? earlier : event;
			this.state.put(uri, new MemberStatusChangedEvent(event.member(), null, cause.evidence()));
		}
		tellAll(event);
	}

	@Override
	public synchronized void publishEvent(Object event) {
		greet();
		tellAll(event);
	}

	/**
	 * Publishes an event that says how things stand, so contexts that start later hear
	 * it, too.
	 * @param event takes the place of an earlier one of its class
	 */
	public synchronized void publishState(Object event) {
		this.tree.whenGrown(this.greeter);
		greet();
		this.state.put(event.getClass(), event);
		tellAll(event);
	}

	/**
	 * Returns who tells a descendant that closes its last events.
	 * @param closing the descendant
	 * @return a publisher for the listeners that only this context has
	 */
	public synchronized ApplicationEventPublisher dismiss(AbstractApplicationContext closing) {
		this.audiences.remove(closing);
		Audience audience = new Audience(closing);
		List<AbstractApplicationContext> staying = List.copyOf(this.audiences.keySet());
		return (event) -> {
			Set<Object> served = identities();
			staying.forEach((other) -> served.addAll(ContextTree.listeners(other)));
			audience.tell(event, served);
		};
	}

	/** Tells contexts that start later nothing of what was published so far. */
	public void forgetState() {
		this.state.clear();
	}

	private void tellAll(Object event) {
		Set<Object> served = identities();
		List.copyOf(this.audiences.values()).forEach((audience) -> audience.tell(event, served));
	}

	/** Tells contexts that are new how things stand. */
	private synchronized void greet() {
		List<AbstractApplicationContext> contexts = this.tree.contexts();
		this.audiences.keySet().retainAll(contexts);
		for (AbstractApplicationContext other : contexts) {
			if (!this.audiences.containsKey(other)) {
				greet(other);
			}
		}
	}

	private void greet(AbstractApplicationContext newcomer) {
		Set<Object> informed = identities();
		this.audiences.keySet().forEach((other) -> informed.addAll(ContextTree.listeners(other)));
		Audience audience = new Audience(newcomer);
		this.audiences.put(newcomer, audience);
		for (Object event : this.state.values().toArray()) {
			Set<Object> served = identities();
			served.addAll(informed);
			audience.tell(event, served);
		}
	}

	private static Set<Object> identities() {
		return Collections.newSetFromMap(new IdentityHashMap<>());
	}

	@Override
	public String toString() {
		ApplicationListener<?> listener = this.called;
		if (listener == null) {
			return "listeners of " + this.context.getId();
		}
		String id = (listener instanceof SmartApplicationListener smart) ? smart.getListenerId() : "";
		return StringUtils.hasText(id) ? id : ClassUtils.getUserClass(listener).getName();
	}

	/**
	 * The listeners of one context. Its own multicaster stops at the first exception.
	 * Giving it an error handler would change how every event of the application is
	 * handled, so the same listeners get a second one.
	 */
	private final class Audience extends SimpleApplicationEventMulticaster {

		private final AbstractApplicationContext owner;

		private @Nullable List<ApplicationListener<?>> known;

		Audience(AbstractApplicationContext owner) {
			this.owner = owner;
			setErrorHandler(TreePublisher.this.errorHandler);
		}

		/**
		 * Calls the listeners.
		 * @param served who has heard it: one listener may be in several contexts
		 */
		void tell(Object event, Set<Object> served) {
			try {
				if (this.owner.isActive()) {
					multicast((event instanceof ApplicationEvent published) ? published
							: new PayloadApplicationEvent<>(this.owner, event), served);
				}
			}
			catch (Throwable ex) {
				TreePublisher.this.errorHandler.handleError(ex);
			}
			finally {
				TreePublisher.this.called = null;
			}
		}

		private void multicast(ApplicationEvent event, Set<Object> served) {
			String name = AbstractApplicationContext.APPLICATION_EVENT_MULTICASTER_BEAN_NAME;
			if (this.owner.containsBeanDefinition(name) && !onlyCalls(this.owner.getBean(name), event)) {
				// The default one has no definition, so this is the user's
				this.owner.getBean(name, ApplicationEventMulticaster.class).multicastEvent(event);
				return;
			}
			for (ApplicationListener<?> listener : listeners(event)) {
				// One before it may have closed the context, and with it this one's bean
				if (this.owner.isActive() && served.add(listener)) {
					TreePublisher.this.called = listener;
					invokeListener(listener, event);
				}
			}
		}

		/**
		 * Spring Modulith's takes no error handler, and does more than call them only if
		 * one of the listeners is transactional.
		 */
		private boolean onlyCalls(Object multicaster, ApplicationEvent event) {
			return multicaster.getClass().getSimpleName().equals("PersistentApplicationEventMulticaster")
					&& listeners(event).stream()
						.noneMatch((listener) -> listener instanceof TransactionalApplicationListener);
		}

		private Collection<ApplicationListener<?>> listeners(ApplicationEvent event) {
			update();
			return getApplicationListeners(event, ResolvableType.forInstance(event));
		}

		private void update() {
			List<ApplicationListener<?>> current = ContextTree.listeners(this.owner);
			if (current.equals(this.known)) {
				return;
			}
			setBeanFactory(this.owner.getBeanFactory());
			removeAllListeners();
			current.forEach(this::addApplicationListener);
			// Those that are created when they are first needed: lazy ones and prototypes
			for (String name : this.owner.getBeanNamesForType(ApplicationListener.class, true, false)) {
				addApplicationListenerBean(name);
			}
			this.known = current;
		}

	}

}
