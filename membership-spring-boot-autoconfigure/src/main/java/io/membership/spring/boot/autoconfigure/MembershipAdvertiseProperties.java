package io.membership.spring.boot.autoconfigure;

import org.jspecify.annotations.Nullable;

/**
 * Configuration properties for the address that this node advertises to other members
 * ({@code membership.advertise.*}).
 */
public class MembershipAdvertiseProperties {

	/**
	 * Host name or IP address at which other members reach this node. Defaults to an
	 * address of this host.
	 */
	private @Nullable String host;

	/** Holds the property "interface", whose name is a reserved word in Java. */
	private @Nullable String interfaceName;

	/**
	 * Network in CIDR notation, such as 10.0.0.0/8, from which to select the local
	 * address to advertise.
	 */
	private @Nullable String network;

	/**
	 * Port at which other members reach this node. Defaults to the bound port.
	 */
	private @Nullable Integer port;

	public @Nullable String getHost() {
		return this.host;
	}

	public void setHost(@Nullable String host) {
		this.host = host;
	}

	public @Nullable String getInterface() {
		return this.interfaceName;
	}

	public void setInterface(@Nullable String interfaceName) {
		this.interfaceName = interfaceName;
	}

	public @Nullable String getNetwork() {
		return this.network;
	}

	public void setNetwork(@Nullable String network) {
		this.network = network;
	}

	public @Nullable Integer getPort() {
		return this.port;
	}

	public void setPort(@Nullable Integer port) {
		this.port = port;
	}

}
