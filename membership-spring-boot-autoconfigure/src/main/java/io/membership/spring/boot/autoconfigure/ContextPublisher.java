package io.membership.spring.boot.autoconfigure;

import io.membership.MembershipEvent;
import io.membership.MembershipListener;
import io.membership.spring.boot.autoconfigure.internal.TreePublisher;

import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.util.ErrorHandler;

/**
 * Publishes to the listeners of all contexts that share a node. A listener that fails
 * does not keep the event from the others. Thread-safe; as a text it names the listener
 * that is called at the moment.
 *
 * @deprecated a helper of this library that was not meant for programs, and keeps
 * working. Use Spring's {@link ApplicationEventPublisher}.
 */
@Deprecated
public final class ContextPublisher implements MembershipListener, ApplicationEventPublisher {

	private final TreePublisher publisher;

	/**
	 * Creates a publisher.
	 * @param context the context of the node
	 * @param errorHandler is told what listeners throw
	 */
	public ContextPublisher(AbstractApplicationContext context, ErrorHandler errorHandler) {
		this.publisher = new TreePublisher(context, errorHandler);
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
