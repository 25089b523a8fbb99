package io.membership.spring.boot.autoconfigure.ownership;

import io.membership.spring.boot.autoconfigure.internal.TypeSearchWarmUp;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.DefaultLeaderEventPublisher;
import org.springframework.integration.leader.event.LeaderEventPublisher;

/**
 * Publishes Spring Integration leader events when this instance gains or loses a leader
 * election role. These events start and stop the Spring Integration endpoints that have
 * the role.
 */
final class IntegrationLeaderEventAdapter implements LeaderRoleListener, SmartInitializingSingleton {

	private final ListableBeanFactory beans;

	private final ObjectProvider<LeaderEventPublisher> publishers;

	/**
	 * @param publishers provides the application's own publisher, if any
	 */
	IntegrationLeaderEventAdapter(ListableBeanFactory beans, ObjectProvider<LeaderEventPublisher> publishers) {
		this.beans = beans;
		this.publishers = publishers;
	}

	/**
	 * Spares a role's thread the first search for the publisher. Resolving the publisher
	 * here would fail an application that has two of them and no role.
	 */
	@Override
	public void afterSingletonsInstantiated() {
		TypeSearchWarmUp.search(this.beans, LeaderEventPublisher.class);
	}

	@Override
	public void onRoleChanged(RoleOwnershipTracker role, ApplicationEventPublisher publisher) {
		LeaderEventPublisher events = this.publishers.getIfAvailable(() -> new DefaultLeaderEventPublisher(publisher));
		publish(events, new RoleContext(role, true), role.isGranted());
	}

	/**
	 * Bypasses the application's own {@link LeaderEventPublisher}, which would notify all
	 * listeners.
	 */
	@Override
	public void onRoleChangedForSome(RoleOwnershipTracker role, boolean isGranted,
			ApplicationEventPublisher publisher) {
		publish(new DefaultLeaderEventPublisher(publisher), new RoleContext(role, isGranted), isGranted);
	}

	private void publish(LeaderEventPublisher events, RoleContext context, boolean isGranted) {
		if (isGranted) {
			events.publishOnGranted(this, context, context.getRole());
		}
		else {
			events.publishOnRevoked(this, context, context.getRole());
		}
	}

	/** The leadership context that listeners use to check or yield the role. */
	private record RoleContext(RoleOwnershipTracker role, boolean isOpen) implements Context {

		@Override
		public boolean isLeader() {
			return this.isOpen && this.role.isGranted() && this.role.shouldHoldRole();
		}

		@Override
		public void yield() {
			this.role.yieldRole();
		}

		@Override
		public String getRole() {
			return this.role.name();
		}

	}

}
