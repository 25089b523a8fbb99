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
 * Publishes events to the listeners of all {@linkplain ContextTree application contexts
 * that share a node}. Events are published one at a time, and each listener receives an
 * event once. A listener that throws does not prevent delivery to the other listeners. A
 * context that starts later first receives a replay of the current state.
 * <p>
 * This class is thread-safe, and {@link #toString()} names the listener that is currently
 * running.
 */
public final class TreePublisher implements MembershipListener, ApplicationEventPublisher {

	private final AbstractApplicationContext context;

	private final ContextTree tree;

	private final ErrorHandler errorHandler;

	private final Map<AbstractApplicationContext, Audience> audiences = new LinkedHashMap<>();

	/**
	 * The events to replay to contexts that start later, keyed by member URI or by event
	 * class.
	 */
	private final Map<Object, Object> state = Collections.synchronizedMap(new LinkedHashMap<>());

	private final Runnable greeter;

	private volatile @Nullable ApplicationListener<?> called;

	/**
	 * Creates a publisher.
	 * @param context the context that contains the node
	 * @param errorHandler the handler for exceptions that listeners throw
	 */
	public TreePublisher(AbstractApplicationContext context, ErrorHandler errorHandler) {
		// Replay on a new thread, so that a starting context never waits for a listener
		this(context, errorHandler, (task) -> ContextTimer.daemon(task, "membership-context-events").start());
	}

	/**
	 * Creates a publisher that replays the state on the given executor.
	 * @param context the context that contains the node
	 * @param errorHandler the handler for exceptions that listeners throw
	 * @param thread the executor that replays the current state to contexts that start
	 * later
	 */
	public TreePublisher(AbstractApplicationContext context, ErrorHandler errorHandler, Executor thread) {
		this.greeter = () -> thread.execute(this::greet);
		this.context = context;
		this.tree = ContextTree.of(context);
		this.errorHandler = errorHandler;
	}

	/** Returns a publisher that logs and counts the exceptions that listeners throw. */
	public static TreePublisher reporting(AbstractApplicationContext context, Logger logger, String message) {
		return reporting(context, logger, message, (failure) -> {
		});
	}

	/**
	 * Returns a publisher that logs and counts the exceptions that listeners throw, and
	 * also passes them to an additional handler.
	 */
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

	/**
	 * Publishes a membership event and records the member's state for replay. The
	 * replayed event has no previous status, because every member is new to a context
	 * that starts later.
	 */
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
	 * Publishes an event that describes the current state, and keeps it for replay to
	 * contexts that start later.
	 * @param event the event, which replaces an earlier event of the same class
	 */
	public synchronized void publishState(Object event) {
		this.tree.whenGrown(this.greeter);
		greet();
		this.state.put(event.getClass(), event);
		tellAll(event);
	}

	/**
	 * Detaches a descendant context that is closing, and returns a publisher for its
	 * final events.
	 * @param closing the descendant context
	 * @return a publisher that reaches only the listeners that no remaining context has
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

	/**
	 * Discards the recorded state, so that it is not replayed to contexts that start
	 * later.
	 */
	public void forgetState() {
		this.state.clear();
	}

	private void tellAll(Object event) {
		Set<Object> served = identities();
		List.copyOf(this.audiences.values()).forEach((audience) -> audience.tell(event, served));
	}

	/**
	 * Drops closed contexts, and replays the current state to contexts that have started
	 * since the last call.
	 */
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
	 * Delivers events to the listeners of one context. The context's own multicaster
	 * stops at the first exception, and giving it an error handler would affect every
	 * application event. The same listeners are therefore registered with this second
	 * multicaster.
	 */
	private final class Audience extends SimpleApplicationEventMulticaster {

		private final AbstractApplicationContext owner;

		private @Nullable List<ApplicationListener<?>> known;

		Audience(AbstractApplicationContext owner) {
			this.owner = owner;
			setErrorHandler(TreePublisher.this.errorHandler);
		}

		/**
		 * Delivers an event to the listeners of this context.
		 * @param served the listeners that have already received the event, because one
		 * listener may be registered in several contexts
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
				// The default multicaster has no bean definition, so the application
				// defined this multicaster
				this.owner.getBean(name, ApplicationEventMulticaster.class).multicastEvent(event);
				return;
			}
			for (ApplicationListener<?> listener : listeners(event)) {
				// An earlier listener may have closed the context and destroyed this
				// listener's bean
				if (this.owner.isActive() && served.add(listener)) {
					TreePublisher.this.called = listener;
					invokeListener(listener, event);
				}
			}
		}

		/**
		 * Returns whether the application's multicaster can be bypassed. Spring
		 * Modulith's multicaster accepts no error handler, and it differs from the
		 * default multicaster only if a listener is transactional.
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
			// Add the listeners that are created on demand: lazy beans and prototypes
			for (String name : this.owner.getBeanNamesForType(ApplicationListener.class, true, false)) {
				addApplicationListenerBean(name);
			}
			this.known = current;
		}

	}

}
