package io.membership.spring.boot.autoconfigure.bus;

import java.time.Duration;

import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Configuration properties for Spring Cloud Bus without a broker.
 */
@ConfigurationProperties(MembershipBusProperties.PREFIX)
public class MembershipBusProperties {

	static final String PREFIX = "membership.bus";

	/**
	 * Whether Spring Cloud Bus uses the cluster when no message broker is configured.
	 */
	private boolean enabled = true;

	/**
	 * Whether Spring Cloud Bus may use a cluster that does not require aes-256-gcm
	 * encryption. Non-members can then reconfigure and stop instances.
	 */
	private boolean allowUnprotected;

	/**
	 * Whether to refresh instances one at a time and stop at the first failure (rolling
	 * refresh).
	 */
	private boolean inTurn;

	/**
	 * Maximum time to wait for each instance during a rolling refresh.
	 */
	private Duration turnTimeout = Duration.ofSeconds(60);

	public boolean isEnabled() {
		return this.enabled;
	}

	public void setEnabled(boolean enabled) {
		this.enabled = enabled;
	}

	public boolean isAllowUnprotected() {
		return this.allowUnprotected;
	}

	public void setAllowUnprotected(boolean allowUnprotected) {
		this.allowUnprotected = allowUnprotected;
	}

	public boolean isInTurn() {
		return this.inTurn;
	}

	public void setInTurn(boolean inTurn) {
		this.inTurn = inTurn;
	}

	public Duration getTurnTimeout() {
		return this.turnTimeout;
	}

	public void setTurnTimeout(Duration turnTimeout) {
		this.turnTimeout = turnTimeout;
	}

}
