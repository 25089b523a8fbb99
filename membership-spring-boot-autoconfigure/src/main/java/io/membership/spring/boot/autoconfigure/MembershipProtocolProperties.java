package io.membership.spring.boot.autoconfigure;

import java.time.Duration;

import io.membership.MembershipPreset;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.util.unit.DataSize;

/**
 * Configuration properties for the protocol options. An option that is not set takes its
 * value from the preset.
 */
public abstract class MembershipProtocolProperties {

	/**
	 * Preset for the type of network, which provides the defaults of the timing options.
	 * Refreshable.
	 */
	private MembershipPreset preset = MembershipPreset.LAN;

	/**
	 * Interval between failure detection probes. Refreshable.
	 */
	private @Nullable Duration protocolPeriod;

	/**
	 * Time to wait for the ack of a direct probe before indirect probes are sent. Must
	 * not exceed the protocol period. Refreshable.
	 */
	private @Nullable Duration ackTimeout;

	/**
	 * Maximum interval between anti-entropy exchanges of the full member list. Must be at
	 * least the protocol period. Refreshable.
	 */
	private @Nullable Duration antiEntropyPeriod;

	/**
	 * Time that a suspected member has to refute the suspicion before it is declared
	 * dead. Must be at least the protocol period. Refreshable.
	 */
	private @Nullable Duration suspectTimeout;

	/**
	 * Whether to mark a member as suspect when a probe of it fails. Refreshable.
	 */
	private @Nullable Boolean suspicionEnabled;

	/**
	 * Number of members that are asked to probe an unresponsive member indirectly.
	 * Refreshable.
	 */
	private @Nullable Integer indirectProbes;

	/**
	 * Maximum size of an outgoing packet, after encryption. With extensions enabled,
	 * larger incoming packets are still accepted. Refreshable.
	 */
	private @Nullable DataSize maxPacketSize;

	/**
	 * Whether to scale the suspect timeout by the base-10 logarithm of the cluster size.
	 * Refreshable.
	 */
	private @Nullable Boolean suspicionScaling;

	/**
	 * Shorter suspect timeout, used when a suspect has not answered the probes of two
	 * members and one of those probes found the suspect's port closed. Refreshable.
	 */
	private @Nullable Duration refusedTimeout;

	/**
	 * Interval between gossip rounds while there are updates to disseminate. New updates
	 * do not wait for a round. Refreshable.
	 */
	private @Nullable Duration gossipPeriod;

	/**
	 * Time after which a member that is dead or has left is removed from the member list.
	 * Must be at least the suspect timeout. Refreshable.
	 */
	private @Nullable Duration forgetAfter;

	/**
	 * Maximum size of the member list, including this node. Refreshable.
	 */
	private @Nullable Integer maxMembers;

	/**
	 * Maximum number of packets per second to process from one source. Each member, and
	 * any other sender of valid packets, has its own limit. Senders of only invalid
	 * packets are limited per IP address. Excess packets are dropped without being
	 * decoded. Use 0 for no limit. Refreshable.
	 */
	private @Nullable Integer maxDatagramsPerSource;

	private final Lifelines lifelines = new Lifelines();

	@NestedConfigurationProperty
	private final MembershipExtensionProperties extensions = new MembershipExtensionProperties();

	public MembershipPreset getPreset() {
		return this.preset;
	}

	public void setPreset(MembershipPreset preset) {
		this.preset = preset;
	}

	public @Nullable Duration getProtocolPeriod() {
		return this.protocolPeriod;
	}

	public void setProtocolPeriod(@Nullable Duration protocolPeriod) {
		this.protocolPeriod = protocolPeriod;
	}

	public @Nullable Duration getAckTimeout() {
		return this.ackTimeout;
	}

	public void setAckTimeout(@Nullable Duration ackTimeout) {
		this.ackTimeout = ackTimeout;
	}

	public @Nullable Duration getAntiEntropyPeriod() {
		return this.antiEntropyPeriod;
	}

	public void setAntiEntropyPeriod(@Nullable Duration antiEntropyPeriod) {
		this.antiEntropyPeriod = antiEntropyPeriod;
	}

	public @Nullable Duration getSuspectTimeout() {
		return this.suspectTimeout;
	}

	public void setSuspectTimeout(@Nullable Duration suspectTimeout) {
		this.suspectTimeout = suspectTimeout;
	}

	public @Nullable Boolean getSuspicionEnabled() {
		return this.suspicionEnabled;
	}

	public void setSuspicionEnabled(@Nullable Boolean suspicionEnabled) {
		this.suspicionEnabled = suspicionEnabled;
	}

	public @Nullable Integer getIndirectProbes() {
		return this.indirectProbes;
	}

	public void setIndirectProbes(@Nullable Integer indirectProbes) {
		this.indirectProbes = indirectProbes;
	}

	public @Nullable DataSize getMaxPacketSize() {
		return this.maxPacketSize;
	}

	public void setMaxPacketSize(@Nullable DataSize maxPacketSize) {
		this.maxPacketSize = maxPacketSize;
	}

	public @Nullable Boolean getSuspicionScaling() {
		return this.suspicionScaling;
	}

	public void setSuspicionScaling(@Nullable Boolean suspicionScaling) {
		this.suspicionScaling = suspicionScaling;
	}

	public @Nullable Duration getRefusedTimeout() {
		return this.refusedTimeout;
	}

	public void setRefusedTimeout(@Nullable Duration refusedTimeout) {
		this.refusedTimeout = refusedTimeout;
	}

	public @Nullable Duration getGossipPeriod() {
		return this.gossipPeriod;
	}

	public void setGossipPeriod(@Nullable Duration gossipPeriod) {
		this.gossipPeriod = gossipPeriod;
	}

	public @Nullable Duration getForgetAfter() {
		return this.forgetAfter;
	}

	public void setForgetAfter(@Nullable Duration forgetAfter) {
		this.forgetAfter = forgetAfter;
	}

	public @Nullable Integer getMaxMembers() {
		return this.maxMembers;
	}

	public void setMaxMembers(@Nullable Integer maxMembers) {
		this.maxMembers = maxMembers;
	}

	public @Nullable Integer getMaxDatagramsPerSource() {
		return this.maxDatagramsPerSource;
	}

	public void setMaxDatagramsPerSource(@Nullable Integer maxDatagramsPerSource) {
		this.maxDatagramsPerSource = maxDatagramsPerSource;
	}

	public Lifelines getLifelines() {
		return this.lifelines;
	}

	public MembershipExtensionProperties getExtensions() {
		return this.extensions;
	}

	/**
	 * Properties for lifelines, which are idle TCP connections for crash detection.
	 */
	public static class Lifelines {

		/**
		 * Whether to keep idle TCP connections (lifelines) to up to four other members,
		 * so that a killed process is detected immediately. To set up a lifeline, a node
		 * briefly listens on a random TCP port. Refreshable.
		 */
		private boolean enabled = true;

		public boolean isEnabled() {
			return this.enabled;
		}

		public void setEnabled(boolean enabled) {
			this.enabled = enabled;
		}

	}

}
