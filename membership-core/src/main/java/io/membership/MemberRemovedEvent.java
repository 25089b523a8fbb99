package io.membership;

/**
 * Signals that a member was removed from this node's member list.
 *
 * @param member the last known state of the member
 * @param evidence why the member was removed
 */
public record MemberRemovedEvent(Member member, Evidence evidence) implements MembershipEvent {

}
