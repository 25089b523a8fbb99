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
 * Sends to the cluster each {@code @ClusterEvent} that is published in an ancestor of the
 * node's application context. The normal listener in the node's own context cannot see
 * those events.
 * <p>
 * This class listens in the root context, which receives all events, and skips the events
 * that were already sent. The record of sent events is static, because several nodes can
 * share one root context.
 */
final class AncestorContextClusterEventSender implements ApplicationListener<PayloadApplicationEvent<?>>, Ordered {

	/**
	 * The event objects that this thread has already sent to the cluster. An entry is
	 * normally removed when its event reaches the root context. If a listener throws an
	 * exception on the way, the event never reaches the root context and the entry
	 * remains. The references are weak, so that a remaining entry does not keep its event
	 * in memory.
	 */
	private static final ThreadLocal<List<WeakReference<Object>>> sentPayloads = ThreadLocal
		.withInitial(ArrayList::new);

	private static final Set<ApplicationEvent> handledEvents = Collections
		.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

	private final Consumer<PayloadApplicationEvent<?>> sender;

	private @Nullable ConfigurableApplicationContext root;

	AncestorContextClusterEventSender(ApplicationContext context, Consumer<PayloadApplicationEvent<?>> sender) {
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

	/**
	 * Records that an event was already sent to the cluster, so that it is skipped when
	 * it reaches the root context.
	 */
	void markAsSent(Object payload) {
		if (this.root != null) {
			sentPayloads.get().removeIf((reference) -> reference.refersTo(null));
			sentPayloads.get().add(new WeakReference<>(payload));
		}
	}

	@Override
	public void onApplicationEvent(PayloadApplicationEvent<?> event) {
		Object payload = event.getPayload();
		if (!(event instanceof RemoteEvent) && ClusterEventTypeRegistry.isClusterEvent(payload.getClass())
				&& handledEvents.add(event)
				&& !sentPayloads.get().removeIf((reference) -> reference.refersTo(payload))) {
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
