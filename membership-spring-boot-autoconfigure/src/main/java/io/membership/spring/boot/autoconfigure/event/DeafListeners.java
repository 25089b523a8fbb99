package io.membership.spring.boot.autoconfigure.event;

import java.lang.reflect.Method;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;

import io.membership.spring.boot.autoconfigure.internal.ContextTree;
import io.membership.spring.boot.event.RemoteEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.ApplicationListenerMethodAdapter;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ReflectionUtils;

/**
 * Warns at startup about event listeners that will never receive events from other
 * instances: listeners for event types that were not scanned, and transactional listeners
 * without fallback execution.
 */
final class DeafListeners implements ApplicationListener<ContextRefreshedEvent> {

	/**
	 * Called reflectively because it is not public in every version of Spring Framework.
	 */
	static final Method TARGET = Objects
		.requireNonNull(ReflectionUtils.findMethod(ApplicationListenerMethodAdapter.class, "getTargetMethod"));

	private static final String TRANSACTIONAL = "org.springframework.transaction.event.TransactionalEventListener";

	private static final Logger logger = LoggerFactory.getLogger(DeafListeners.class);

	private final AbstractApplicationContext context;

	private final EventTypes types;

	private final Set<ApplicationContext> checked = Collections.newSetFromMap(new WeakHashMap<>());

	DeafListeners(AbstractApplicationContext context, EventTypes types) {
		this.context = context;
		this.types = types;
		ReflectionUtils.makeAccessible(TARGET);
	}

	/**
	 * Checks the contexts that have started. Nothing is checked before the node's own
	 * context is refreshed, because a child context may start before all listeners are
	 * registered.
	 */
	@Override
	public synchronized void onApplicationEvent(ContextRefreshedEvent event) {
		if (event.getApplicationContext() != this.context && this.checked.isEmpty()) {
			return;
		}
		List<AbstractApplicationContext> started = ContextTree.of(this.context)
			.contexts()
			.stream()
			.filter((other) -> other.isActive() && this.checked.add(other))
			.toList();
		started.forEach(this.types::find);
		for (AbstractApplicationContext other : started) {
			for (ApplicationListener<?> listener : ContextTree.listeners(other)) {
				check(listener, other);
			}
		}
	}

	private void check(ApplicationListener<?> listener, ApplicationContext owner) {
		if (listener instanceof ApplicationListenerMethodAdapter adapter
				&& ReflectionUtils.invokeMethod(TARGET, adapter) instanceof Method method) {
			MergedAnnotations annotations = MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY);
			annotations.get(EventListener.class).getValue("classes", Class[].class).ifPresent((classes) -> {
				for (Class<?> type : classes) {
					checkFound(ResolvableType.forClass(type), owner);
				}
			});
			if (method.getParameterCount() > 0) {
				checkFound(ResolvableType.forMethodParameter(method, 0), owner);
			}
			MergedAnnotation<?> transactional = annotations.get(TRANSACTIONAL);
			if (transactional.isPresent() && !transactional.getBoolean("fallbackExecution")
					&& !transactional.getValue("phase").orElseThrow().toString().equals("AFTER_ROLLBACK")) {
				checkTransactional(adapter);
			}
		}
		else {
			checkFound(ResolvableType.forClass(ApplicationListener.class, listener.getClass()).getGeneric(), owner);
		}
	}

	private void checkFound(ResolvableType heard, ApplicationContext owner) {
		Class<?> type = heard.as(PayloadApplicationEvent.class).getGeneric().resolve(heard.toClass());
		if (EventTypes.annotation(type) != null) {
			this.types.name(type, owner);
		}
	}

	/**
	 * Warns about a transactional listener that Spring skips for remote events. This
	 * library does not call it anyway, because an after-commit action often must run once
	 * and not on every instance. Listeners for {@code Object} are not reported, because
	 * they are not specific to cluster events.
	 */
	private void checkTransactional(ApplicationListenerMethodAdapter listener) {
		List<String> missed = this.types.all()
			.stream()
			.filter((type) -> listener.supportsEventType(ResolvableType.forClassWithGenerics(RemoteEvent.class, type)))
			.map(Class::getSimpleName)
			.sorted()
			.toList();
		if (!missed.isEmpty() && !listener.supportsEventType(ResolvableType.forClass(Object.class))) {
			logger
				.warn("{} does not receive {} from other instances, because remote events arrive outside a transaction."
						+ " Use @TransactionalEventListener(fallbackExecution = true). To replace @ApplicationModuleListener,"
						+ " also add @Async and @Transactional(propagation = REQUIRES_NEW).", listener.getListenerId(),
						missed);
		}
	}

	/** Runs synchronously, so that an invalid event name fails the startup. */
	@Override
	public boolean supportsAsyncExecution() {
		return false;
	}

}
