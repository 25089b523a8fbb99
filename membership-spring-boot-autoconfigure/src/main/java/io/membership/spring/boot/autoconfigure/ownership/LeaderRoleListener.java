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
	 * Called when only some listeners gain or lose a role that this instance keeps. Those
	 * are the listeners of a closing context, or listeners that have failed.
	 * @param publisher delivers an event only to those listeners
	 */
	void onRoleChangedForSome(RoleOwnershipTracker role, boolean isGranted, ApplicationEventPublisher publisher);

}
