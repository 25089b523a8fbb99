package io.membership.spring.boot.autoconfigure;

import io.membership.MembershipEvent;
import io.membership.MembershipListener;
import io.membership.spring.boot.autoconfigure.internal.ContextHierarchyEventPublisher;

import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.util.ErrorHandler;

/**
 * Publishes events to the listeners of all application contexts that share a node. A
 * listener that throws does not prevent delivery to the other listeners. This class is
 * thread-safe, and {@link #toString()} names the listener that is currently running.
 *
 * @deprecated this internal utility was public by mistake. It keeps working, but
 * applications should use Spring's {@link ApplicationEventPublisher}.
 */
@Deprecated
public final class ContextPublisher implements MembershipListener, ApplicationEventPublisher {

	private final ContextHierarchyEventPublisher publisher;

	/**
	 * Creates a publisher.
	 * @param context the context that contains the node
	 * @param errorHandler the handler for exceptions that listeners throw
	 */
	public ContextPublisher(AbstractApplicationContext context, ErrorHandler errorHandler) {
		this.publisher = new ContextHierarchyEventPublisher(context, errorHandler);
	}

	@Override
	public void onEvent(MembershipEvent event) {
		this.publisher.onEvent(event);
	}

	@Override
	public void publishEvent(Object event) {
		this.publisher.publishEvent(event);
	}

	@Override
	public String toString() {
		return this.publisher.toString();
	}

}
