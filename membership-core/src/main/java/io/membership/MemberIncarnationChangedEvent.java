package io.membership;

/**
 * Signals that a member raised its incarnation while its status and payload stayed the
 * same. Either the member restarted before its failure was detected (see
 * {@link Evidence#restarted()}), or it refuted a suspicion that never reached this node.
 *
 * @param member the member after the change
 * @param previous the incarnation before the change. This node may learn of a restart
 * only after it has received the new incarnation. In that case, this value equals the
 * current incarnation.
 * @param evidence how this node learned of the change
 */
public record MemberIncarnationChangedEvent(Member member, long previous,
		Evidence evidence) implements MembershipEvent {

}
