package io.membership;

/**
 * An optional protocol feature that Tarantool's {@code membership} module does not have.
 * All extensions are enabled by default. Nodes with different extensions can share a
 * cluster: a node sends extension data only to members that announced support for it, or
 * in fields that Tarantool ignores.
 *
 * @see MembershipOptions.Builder#extensions
 */
public enum MembershipExtension {

	/**
	 * A node that shows signs of being slow itself lengthens its protocol period, ack
	 * timeout and gossip period, to avoid suspecting healthy members (Lifeguard §IV.A,
	 * <em>local health aware probe</em>). It does the same when acks arrive too late,
	 * which indicates that other members or the network are overloaded.
	 */
	LOCAL_HEALTH,

	/**
	 * A node detects when its own process was paused, for example by garbage collection,
	 * and extends its timeouts instead of suspecting other members.
	 */
	PAUSE_AWARENESS,

	/**
	 * The suspicion timeout starts long and shrinks as more members confirm the suspicion
	 * (Lifeguard §IV.B, <em>local health aware suspicion</em>). Members without this
	 * extension use their fixed suspect timeout.
	 */
	DYNAMIC_SUSPICION,

	/**
	 * An indirect prober replies with a nack if it cannot reach the target either
	 * (Lifeguard §IV.A).
	 */
	NEGATIVE_ACKS,

	/**
	 * A node repeats an unanswered ping from a connected socket. An ICMP port unreachable
	 * reply then reveals that the member's host is up but its process has ended.
	 */
	REFUSAL_PROBE,

	/**
	 * The ack timeout adapts to each member's measured round-trip time. Members without
	 * extensions or without measurements get the full ack timeout.
	 */
	ADAPTIVE_TIMEOUT,

	/**
	 * A node forwards new updates immediately, and repeats them in dedicated gossip
	 * rounds, in addition to piggybacking them on probes. The number of retransmissions
	 * depends on the cluster size instead of the time to live that the sender attached,
	 * and is lower for an update that was forwarded immediately. This extension is
	 * required to {@linkplain Membership#publish publish} and receive events.
	 */
	GOSSIP,

	/**
	 * Members compare digests of their member lists and exchange only the entries that
	 * differ, which minimizes traffic in a stable cluster.
	 */
	VIEW_DIGEST,

	/**
	 * A member is removed from the member list once its status has been dead or left for
	 * the time {@link MembershipOptions#forgetAfter()}. A tombstone prevents stale gossip
	 * from adding it again.
	 */
	FORGETTING,

	/**
	 * A restarted process begins with a higher incarnation than the earlier processes at
	 * its URI. It also announces a boot id, which is a random number that identifies the
	 * process. Members can then detect restarts, and two processes that use the same URI
	 * detect the conflict.
	 */
	IDENTITY

}
