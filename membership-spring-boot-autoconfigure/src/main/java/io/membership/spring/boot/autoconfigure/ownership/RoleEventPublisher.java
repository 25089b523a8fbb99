package io.membership.spring.boot.autoconfigure.ownership;

import io.membership.spring.boot.autoconfigure.internal.ContextHierarchyEventPublisher;
import io.membership.spring.boot.ownership.OwnershipChangedEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.support.AbstractApplicationContext;

/**
 * Publishes an event to the application's contexts when this instance gains or loses one
 * leader election role.
 */
final class RoleEventPublisher {

	private static final Logger logger = LoggerFactory
		.getLogger("io.membership.spring.boot.autoconfigure.ownership.StandingWork");

	private final RoleOwnershipTracker role;

	private final ContextHierarchyEventPublisher listeners;

	private final ObjectProvider<LeaderRoleListener> observers;

	RoleEventPublisher(RoleOwnershipTracker role, AbstractApplicationContext context) {
		this.role = role;
		this.listeners = new ContextHierarchyEventPublisher(context, (failure) -> logger.error(
				"A listener failed to handle a change of owner for an @OwnerOnly job or leader role: " + "role={}",
				role, failure), role::submit);
		this.observers = context.getBeanFactory().getBeanProvider(LeaderRoleListener.class);
	}

	/**
	 * Tells all application contexts whether this instance now holds the role. A context
	 * that starts later also receives the event, provided that this instance still holds
	 * the role then.
	 */
	void publishChange() {
		this.listeners.clearState();
		ApplicationEventPublisher publisher = this.role.isGranted() ? this.listeners::publishState : this.listeners;
		publisher.publishEvent(new OwnershipChangedEvent(this.role.name(), this.role.isGranted()));
		this.observers.forEach((observer) -> observer.onRoleChanged(this.role, publisher));
	}

	/**
	 * Tells the listeners of one closing context that they have lost the role. Other
	 * contexts keep the role.
	 */
	void publishRevocation(AbstractApplicationContext closing) {
		ApplicationEventPublisher publisher = this.listeners.detach(closing);
		publisher.publishEvent(new OwnershipChangedEvent(this.role.name(), false));
		this.observers.forEach((observer) -> observer.onContextClosing(this.role, publisher));
	}

}
