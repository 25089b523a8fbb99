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
 * Names the listeners that will not hear the events of other instances, when their
 * context has started.
 */
final class DeafListeners implements ApplicationListener<ContextRefreshedEvent> {

	/** Not public in every version of Spring Framework. */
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

	/** Children may start while beans are created, and listeners are still to come. */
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
	 * It is not called all the same, because what follows a commit often has to happen
	 * once, and not on each instance. Who listens to everything does not mean these
	 * events.
	 */
	private void checkTransactional(ApplicationListenerMethodAdapter listener) {
		List<String> missed = this.types.all()
			.stream()
			.filter((type) -> listener.supportsEventType(ResolvableType.forClassWithGenerics(RemoteEvent.class, type)))
			.map(Class::getSimpleName)
			.sorted()
			.toList();
		if (!missed.isEmpty() && !listener.supportsEventType(ResolvableType.forClass(Object.class))) {
			logger.warn("{} does not hear {} of other instances, because these arrive outside of a transaction. Use"
					+ " @TransactionalEventListener(fallbackExecution = true); in place of @ApplicationModuleListener,"
					+ " together with @Async and @Transactional(propagation = REQUIRES_NEW).", listener.getListenerId(),
					missed);
		}
	}

	/** A bad name has to fail the start. */
	@Override
	public boolean supportsAsyncExecution() {
		return false;
	}

}
