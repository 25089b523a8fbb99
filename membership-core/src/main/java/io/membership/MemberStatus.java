package io.membership;

/**
 * The status of a member according to one node. The constants are declared in order of
 * precedence: if two updates have the same incarnation, the later constant wins (SWIM
 * §4.2). {@link #NON_DECRYPTABLE} and {@link #LEFT} are Tarantool's additions to SWIM.
 */
public enum MemberStatus {

	/** The member is considered healthy: it is not under suspicion and has not left. */
	ALIVE(1, "alive"),

	/**
	 * A probe of the member failed. The member becomes {@link #DEAD} unless it refutes
	 * the suspicion in time.
	 */
	SUSPECT(2, "suspect"),

	/**
	 * The member is considered failed. A node declares a member dead in any of these
	 * cases:
	 * <ul>
	 * <li>The member was {@link #SUSPECT} and did not refute before the suspicion timed
	 * out. If independent members found its port closed (ICMP port unreachable), the
	 * timeout is only {@link MembershipOptions#refusedTimeout()}.</li>
	 * <li>A lifeline to the member broke, and independent members found the member's port
	 * closed. A lifeline is an idle TCP connection that detects a crash of the process.
	 * In this case, the member becomes dead without having been suspect.</li>
	 * <li>Another member reported the death through gossip or anti-entropy.</li>
	 * <li>This node was paused for longer than {@link MembershipOptions#forgetAfter()},
	 * and the member did not respond when this node resumed.</li>
	 * </ul>
	 * <p>
	 * {@link Member#evidence()} shows which case applied.
	 * <p>
	 * Before a node declares a live member dead, the node normally pings that member
	 * itself. The ping is skipped if no {@linkplain MembershipExtension extension} is
	 * enabled, or if {@link MembershipOptions#suspicionEnabled()} is {@code false}.
	 * <p>
	 * A dead member becomes {@link #ALIVE} again when it announces a higher incarnation,
	 * for example after a restart or a network partition.
	 */
	DEAD(3, "dead"),

	/**
	 * The member was declared dead, but its address still sends packets that cannot be
	 * decrypted. The member probably uses a different encryption key, or no key.
	 */
	NON_DECRYPTABLE(4, "non-decryptable"),

	/**
	 * The member left gracefully, or was marked as left with
	 * {@link Membership#markLeft(MemberUri)}.
	 */
	LEFT(5, "left");

	private final int code;

	private final String displayName;

	MemberStatus(int code, String displayName) {
		this.code = code;
		this.displayName = displayName;
	}

	/**
	 * Returns the wire code of this status.
	 * @return a number from 1 ({@link #ALIVE}) to 5 ({@link #LEFT})
	 */
	public int code() {
		return this.code;
	}

	/**
	 * Returns the name of this status in logs and endpoint responses, which is also
	 * Tarantool's name for it.
	 * @return a lowercase name such as {@code non-decryptable}
	 */
	public String displayName() {
		return this.displayName;
	}

	/**
	 * Returns the display name.
	 * @return the same value as {@link #displayName()}
	 */
	@Override
	public String toString() {
		return this.displayName;
	}

}
