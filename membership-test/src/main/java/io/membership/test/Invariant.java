package io.membership.test;

/**
 * The safety properties that a {@link SimulatedMesh} checks while it runs. A violation
 * throws a {@link SimulationError}. All checks are enabled unless a test
 * {@linkplain SimulatedMesh#allow disables} one: <pre class="code">
 * cluster.network().everywhere(Link.LAN.withLoss(0.5));
 * cluster.allow(Invariant.NO_FALSE_DEATHS);
 * </pre>
 */
public enum Invariant {

	/**
	 * No healthy member declares another healthy member dead. A member is healthy if it
	 * is running, is neither frozen nor slow, has no clock drift, and is not affected by
	 * a member-specific link, a cut or a partition. After a fault ends, the member counts
	 * as healthy once the {@linkplain SimulatedMeshBuilder#grace grace period} has
	 * passed.
	 */
	NO_FALSE_DEATHS,

	/** The incarnation of a member never decreases in any member list. */
	INCARNATIONS_RISE,

	/** No member tries to send a packet that exceeds the maximum packet size. */
	SIZE_LIMIT,

	/**
	 * No member has more pending rumors (member updates that are queued for gossip) than
	 * it has members and tombstones.
	 */
	RUMORS_BOUNDED

}
