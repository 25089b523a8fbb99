package io.membership.spring.boot.autoconfigure;

import org.jspecify.annotations.Nullable;

/**
 * Configuration properties for discovering members by UDP broadcast ({@code
 * membership.broadcast.*}).
 */
public class MembershipBroadcastProperties {

	/**
	 * Whether to discover members by UDP broadcast on the local networks. This node
	 * broadcasts at startup, and repeats the broadcast while no other member is alive.
	 */
	private boolean enabled;

	/**
	 * UDP port to which broadcasts are sent. Defaults to the port that this node binds.
	 */
	private @Nullable Integer port;

	public boolean isEnabled() {
		return this.enabled;
	}

	public void setEnabled(boolean enabled) {
		this.enabled = enabled;
	}

	public @Nullable Integer getPort() {
		return this.port;
	}

	public void setPort(@Nullable Integer port) {
		this.port = port;
	}

}
