package io.membership;

import java.time.Duration;

/**
 * Predefined protocol options for different kinds of networks. Use the same timing on all
 * members. Individual options can be overridden: <pre class="code">
 * MembershipOptions options = MembershipPreset.WAN.options()
 *     .toBuilder()
 *     .indirectProbes(5)
 *     .build();
 * </pre>
 */
public enum MembershipPreset {

	/**
	 * The default preset, with Tarantool's timing: a protocol period of 1 second, an ack
	 * timeout of 200 ms and a suspect timeout of 3 seconds. Use it for round-trip times
	 * of up to 250 ms, even across data centers.
	 */
	LAN(MembershipOptions.DEFAULTS),

	/**
	 * The preset for round-trip times from 250 ms to 1 second, or for networks with heavy
	 * packet loss. It has a protocol period of 3 seconds, an ack timeout of 1 second, and
	 * a suspect timeout of 12 seconds that grows with the cluster size. It avoids false
	 * suspicions, but detects an unresponsive member several times more slowly than
	 * {@link #LAN}. The values are modeled on memberlist's WAN configuration.
	 */
	WAN(MembershipOptions.DEFAULTS.toBuilder()
		.protocolPeriod(Duration.ofSeconds(3))
		.ackTimeout(Duration.ofSeconds(1))
		.antiEntropyPeriod(Duration.ofSeconds(30))
		.suspectTimeout(Duration.ofSeconds(12))
		.suspicionScaling(true)
		.refusedTimeout(Duration.ofSeconds(2))
		.gossipPeriod(Duration.ofMillis(500))
		.build()),

	/**
	 * The preset for development on a single host. Its periods and timeouts for failure
	 * detection and gossip are half as long as those of {@link #LAN}.
	 */
	LOCAL(MembershipOptions.DEFAULTS.toBuilder()
		.protocolPeriod(Duration.ofMillis(500))
		.ackTimeout(Duration.ofMillis(100))
		.antiEntropyPeriod(Duration.ofSeconds(5))
		.suspectTimeout(Duration.ofMillis(1500))
		.refusedTimeout(Duration.ofMillis(200))
		.gossipPeriod(Duration.ofMillis(100))
		.build());

	/**
	 * The options of this preset. The Error Prone warning is suppressed because the
	 * options are immutable: they hold only immutable values and an unmodifiable set.
	 */
	@SuppressWarnings("ImmutableEnumChecker")
	private final MembershipOptions options;

	MembershipPreset(MembershipOptions options) {
		this.options = options;
	}

	/**
	 * Returns the options of this preset.
	 * @return the options, with all extensions enabled
	 */
	public MembershipOptions options() {
		return this.options;
	}

}
