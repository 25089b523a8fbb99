package io.membership.spring.boot.autoconfigure.internal.node;

import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.MembershipProperties;
import io.membership.spring.boot.autoconfigure.internal.property.MembershipBinder;
import io.membership.spring.boot.autoconfigure.internal.property.MembershipOptionsFactory;

import org.springframework.core.env.Environment;

/**
 * Applies changed properties to the running node. If any property is invalid, the node
 * remains unchanged, because the options depend on each other.
 * <p>
 * Only changed values are applied, so that changes that application code or operators
 * made at runtime are preserved. All properties are read again, because the change event
 * does not list properties that refer to a changed property.
 * <p>
 * Seeds are not refreshed, because a node that has joined learns about members through
 * gossip. Settings that all members would have to change simultaneously are not
 * refreshable either.
 */
public final class MembershipRefresher {

	private final Membership membership;

	private final Environment environment;

	private final MembershipOptionsFactory optionsFactory;

	private final NonRefreshablePropertyMonitor restartProperties;

	private RefreshableSettings applied;

	public MembershipRefresher(Membership membership, MembershipProperties properties, Environment environment,
			MembershipOptionsFactory optionsFactory) {
		this.membership = membership;
		this.environment = environment;
		this.optionsFactory = optionsFactory;
		this.restartProperties = new NonRefreshablePropertyMonitor(environment);
		this.applied = RefreshableSettings.of(properties, optionsFactory);
	}

	/**
	 * Returns the refresh participant for the node. It keeps the logger name that
	 * existing logging configurations use.
	 */
	public PropertyRefreshListener.Participant participant() {
		return new PropertyRefreshListener.Participant("The node",
				"io.membership.spring.boot.autoconfigure.MembershipRefresher", 0, this::refresh);
	}

	private synchronized void refresh() {
		MembershipProperties properties = MembershipBinder.rebind(this.environment, "membership",
				MembershipProperties.class, MembershipProperties::getPayload, this.applied.payload());
		RefreshableSettings updated = RefreshableSettings.of(properties, this.optionsFactory);
		new NodeSettingsUpdate(this.membership, this.applied, updated).apply();
		this.applied = updated;
		this.restartProperties.warnIfChanged();
	}

}
