package io.membership.spring.boot.autoconfigure.ownership;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.DefaultLeaderEventPublisher;
import org.springframework.integration.leader.event.LeaderEventPublisher;

/**
 * Tells Spring Integration of roles, which starts and stops its endpoints.
 */
final class LeaderEvents implements RoleObserver {

	private final ObjectProvider<LeaderEventPublisher> publishers;

	/**
	 * Creates an observer.
	 * @param publishers the one that the application has, if any
	 */
	LeaderEvents(ObjectProvider<LeaderEventPublisher> publishers) {
		this.publishers = publishers;
	}

	@Override
	public void changed(OwnedRole role, ApplicationEventPublisher publisher) {
		LeaderEventPublisher events = this.publishers.getIfAvailable(() -> new DefaultLeaderEventPublisher(publisher));
		Context context = new RoleContext(role, true);
		if (role.isGranted()) {
			events.publishOnGranted(this, context, role.name());
		}
		else {
			events.publishOnRevoked(this, context, role.name());
		}
	}

	/** Not by the application's own publisher, which would tell all contexts. */
	@Override
	public void endsIn(OwnedRole role, ApplicationEventPublisher publisher) {
		new DefaultLeaderEventPublisher(publisher).publishOnRevoked(this, new RoleContext(role, false), role.name());
	}

	/** What listeners can ask and do. */
	private record RoleContext(OwnedRole role, boolean isOpen) implements Context {

		@Override
		public boolean isLeader() {
			return this.isOpen && this.role.isGranted() && this.role.isMine();
		}

		@Override
		public void yield() {
			this.role.passOn();
		}

		@Override
		public String getRole() {
			return this.role.name();
		}

	}

}
