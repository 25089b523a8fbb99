package io.membership.spring.boot.autoconfigure.ownership;

import org.springframework.context.ApplicationEventPublisher;

/**
 * Says in its own way that this instance got or lost a role.
 */
interface RoleObserver {

	/**
	 * Called when {@link OwnedRole#isGranted()} has changed.
	 * @param role the role
	 * @param publisher reaches all listeners, even if one of them fails
	 */
	void changed(OwnedRole role, ApplicationEventPublisher publisher);

	/**
	 * Called when a context closes, while the rest of the application keeps the role.
	 * @param role the role
	 * @param publisher reaches the listeners of that context only
	 */
	void endsIn(OwnedRole role, ApplicationEventPublisher publisher);

}
