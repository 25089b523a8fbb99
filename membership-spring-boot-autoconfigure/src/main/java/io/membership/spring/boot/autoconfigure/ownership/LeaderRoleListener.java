package io.membership.spring.boot.autoconfigure.ownership;

import org.springframework.context.ApplicationEventPublisher;

/**
 * A callback that is notified when this instance gains or loses a leader election role.
 * Implementations translate the change into the events of another framework, such as
 * Spring Integration.
 */
interface LeaderRoleListener {

	/**
	 * Called when {@link RoleOwnershipTracker#isGranted()} has changed.
	 * @param publisher delivers an event to all listeners, even if one of them fails
	 */
	void onRoleChanged(RoleOwnershipTracker role, ApplicationEventPublisher publisher);

	/**
	 * Called when one application context in a hierarchy closes, but this instance keeps
	 * the role for the remaining contexts.
	 * @param publisher delivers an event only to the listeners of the closing context
	 */
	void onContextClosing(RoleOwnershipTracker role, ApplicationEventPublisher publisher);

}
