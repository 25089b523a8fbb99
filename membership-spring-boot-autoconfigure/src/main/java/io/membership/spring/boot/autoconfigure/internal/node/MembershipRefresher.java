package io.membership.spring.boot.autoconfigure.internal.node;

import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.MembershipProperties;
import io.membership.spring.boot.autoconfigure.internal.property.MembershipBinder;
import io.membership.spring.boot.autoconfigure.internal.property.OptionsFactory;

import org.springframework.core.env.Environment;

/**
 * Changes a running node as its properties change. If one of them makes no sense, all of
 * the node stays as it is.
 */
public final class MembershipRefresher {

	private final Membership membership;

	private final Environment environment;

	private final OptionsFactory optionsFactory;

	private final RestartProperties restartProperties;

	private LiveSettings applied;

	public MembershipRefresher(Membership membership, MembershipProperties properties, Environment environment,
			OptionsFactory optionsFactory) {
		this.membership = membership;
		this.environment = environment;
		this.optionsFactory = optionsFactory;
		this.restartProperties = new RestartProperties(environment);
		this.applied = LiveSettings.of(properties, optionsFactory);
	}

	/** With the logger that users know. */
	public Refresh.Participant participant() {
		return new Refresh.Participant("The node", "io.membership.spring.boot.autoconfigure.MembershipRefresher", 0,
				this::refresh);
	}

	private synchronized void refresh() {
		MembershipProperties properties = MembershipBinder.bindAgain(this.environment, "membership",
				MembershipProperties.class, MembershipProperties::getPayload, this.applied.payload());
		LiveSettings now = LiveSettings.of(properties, this.optionsFactory);
		new SettingsChange(this.membership, this.applied, now).apply();
		this.applied = now;
		this.restartProperties.warnOfChanges();
	}

}
