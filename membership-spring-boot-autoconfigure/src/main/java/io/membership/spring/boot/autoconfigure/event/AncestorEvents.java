package io.membership.spring.boot.autoconfigure.event;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Consumer;

import io.membership.spring.boot.event.RemoteEvent;
import org.jspecify.annotations.Nullable;

import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.core.Ordered;

/**
 * Hands over what is published above the context of the node. Spring passes each event up
 * to the root, where this listens, and does not say where it began. So those that have
 * come by a node on their way are noted, for all nodes that share a root.
 */
final class AncestorEvents implements ApplicationListener<PayloadApplicationEvent<?>>, Ordered {

	/** Weak, because a listener that throws keeps an event from the root. */
	private static final ThreadLocal<List<WeakReference<Object>>> told = ThreadLocal.withInitial(ArrayList::new);

	private static final Set<ApplicationEvent> taken = Collections
		.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

	private final Consumer<PayloadApplicationEvent<?>> sender;

	private @Nullable ConfigurableApplicationContext root;

	AncestorEvents(ApplicationContext context, Consumer<PayloadApplicationEvent<?>> sender) {
		this.sender = sender;
		for (ApplicationContext next = context
			.getParent(); next instanceof ConfigurableApplicationContext ancestor; next = ancestor.getParent()) {
			this.root = ancestor;
		}
	}

	void start() {
		if (this.root != null) {
			this.root.addApplicationListener(this);
		}
	}

	void stop() {
		if (this.root != null) {
			this.root.removeApplicationListener(this);
		}
	}

	/** Notes that the others know of an event that is on its way to the root. */
	void told(Object payload) {
		if (this.root != null) {
			told.get().removeIf((earlier) -> earlier.refersTo(null));
			told.get().add(new WeakReference<>(payload));
		}
	}

	@Override
	public void onApplicationEvent(PayloadApplicationEvent<?> event) {
		Object payload = event.getPayload();
		if (!(event instanceof RemoteEvent) && EventTypes.annotation(payload.getClass()) != null && taken.add(event)
				&& !told.get().removeIf((earlier) -> earlier.refersTo(payload))) {
			this.sender.accept(event);
		}
	}

	@Override
	public boolean supportsAsyncExecution() {
		return false;
	}

	@Override
	public int getOrder() {
		return HIGHEST_PRECEDENCE;
	}

}
