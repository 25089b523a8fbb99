package io.membership;

/**
 * Signals that a member raised its incarnation while its status and payload stayed the
 * same. There are two possible causes:
 * <ul>
 * <li>The member restarted before its failure was detected. See
 * {@link Evidence#restarted()}.</li>
 * <li>The member refuted a suspicion that never reached this node.</li>
 * </ul>
 * <p>
 * This node may receive the new incarnation first, and learn of the restart later. In the
 * event for such a restart, {@code previous} equals the member's current incarnation.
 *
 * @param member the member after the change
 * @param previous the incarnation before the change
 * @param evidence how this node learned of the change
 */
public record MemberIncarnationChangedEvent(Member member, long previous,
		Evidence evidence) implements MembershipEvent {

}
