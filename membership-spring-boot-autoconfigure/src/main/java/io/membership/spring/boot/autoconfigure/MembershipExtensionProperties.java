package io.membership.spring.boot.autoconfigure;

/**
 * Configuration properties for the protocol extensions, which Tarantool's {@code
 * membership} module does not have ({@code membership.extensions.*}).
 */
public class MembershipExtensionProperties {

	/**
	 * Whether to enable the protocol extensions. When disabled, this node behaves like
	 * Tarantool's membership module. Refreshable.
	 */
	private boolean enabled = true;

	/**
	 * Whether this node probes and gossips less often and uses longer timeouts while it
	 * appears to be slow itself or its probes are answered too late (Lifeguard's local
	 * health). Requires extensions to be enabled. Refreshable.
	 */
	private boolean localHealth = true;

	/**
	 * Whether to ignore timeouts that expired while this process was paused, for example
	 * by garbage collection. Requires extensions to be enabled. Refreshable.
	 */
	private boolean pauseAwareness = true;

	/**
	 * Whether the suspect timeout starts long and shrinks as more members confirm the
	 * suspicion. Requires extensions to be enabled. Refreshable.
	 */
	private boolean dynamicSuspicion = true;

	/**
	 * Whether an indirect prober sends a negative acknowledgment (NACK) when the probed
	 * member does not respond. Requires extensions to be enabled. Refreshable.
	 */
	private boolean negativeAcks = true;

	/**
	 * Whether to send an unresponsive member an extra probe that detects a closed port
	 * (ICMP port unreachable), which indicates a crashed process on a running host.
	 * Requires extensions to be enabled. Refreshable.
	 */
	private boolean refusalProbe = true;

	/**
	 * Whether to adapt the ack timeout to the measured round-trip time of each member.
	 * Requires extensions to be enabled. Refreshable.
	 */
	private boolean adaptiveTimeout = true;

	/**
	 * Whether to forward new updates immediately and repeat them in dedicated gossip
	 * packets, in addition to piggybacking them on probes. Requires extensions to be
	 * enabled. Refreshable.
	 */
	private boolean gossip = true;

	/**
	 * Whether members compare digests (hashes) of their member lists and exchange only
	 * the differences, which reduces traffic while the lists match. Requires extensions
	 * to be enabled. Refreshable.
	 */
	private boolean viewDigest = true;

	/**
	 * Whether to remove members from the member list after they have been dead or left
	 * for 'membership.forget-after'. Requires extensions to be enabled. Refreshable.
	 */
	private boolean forgetting = true;

	/**
	 * Whether a restarted process begins with a higher incarnation than its previous run,
	 * and two processes that use the same URI are detected. Requires extensions to be
	 * enabled. Refreshable.
	 */
	private boolean identity = true;

	public boolean isEnabled() {
		return this.enabled;
	}

	public void setEnabled(boolean enabled) {
		this.enabled = enabled;
	}

	public boolean isLocalHealth() {
		return this.localHealth;
	}

	public void setLocalHealth(boolean localHealth) {
		this.localHealth = localHealth;
	}

	public boolean isPauseAwareness() {
		return this.pauseAwareness;
	}

	public void setPauseAwareness(boolean pauseAwareness) {
		this.pauseAwareness = pauseAwareness;
	}

	public boolean isDynamicSuspicion() {
		return this.dynamicSuspicion;
	}

	public void setDynamicSuspicion(boolean dynamicSuspicion) {
		this.dynamicSuspicion = dynamicSuspicion;
	}

	public boolean isNegativeAcks() {
		return this.negativeAcks;
	}

	public void setNegativeAcks(boolean negativeAcks) {
		this.negativeAcks = negativeAcks;
	}

	public boolean isRefusalProbe() {
		return this.refusalProbe;
	}

	public void setRefusalProbe(boolean refusalProbe) {
		this.refusalProbe = refusalProbe;
	}

	public boolean isAdaptiveTimeout() {
		return this.adaptiveTimeout;
	}

	public void setAdaptiveTimeout(boolean adaptiveTimeout) {
		this.adaptiveTimeout = adaptiveTimeout;
	}

	public boolean isGossip() {
		return this.gossip;
	}

	public void setGossip(boolean gossip) {
		this.gossip = gossip;
	}

	public boolean isViewDigest() {
		return this.viewDigest;
	}

	public void setViewDigest(boolean viewDigest) {
		this.viewDigest = viewDigest;
	}

	public boolean isForgetting() {
		return this.forgetting;
	}

	public void setForgetting(boolean forgetting) {
		this.forgetting = forgetting;
	}

	public boolean isIdentity() {
		return this.identity;
	}

	public void setIdentity(boolean identity) {
		this.identity = identity;
	}

}
