package io.membership;

/**
 * A change to this node's member list. Events about the same member are delivered in
 * order. {@link Membership#members()} already reflects a change when its event is
 * delivered.
 * <p>
 * Listeners also receive events about this node itself. During a shutdown, the changes of
 * other members can still follow this node's own change to {@link MemberStatus#LEFT}. If
 * this node rejoins, all members are reported as new, so clear any state that you keep
 * about them.
 * <p>
 * A process that restarts quickly may never be suspected. To detect a restart, check
 * {@link Evidence#restarted()}, or compare {@link Member#bootId()}.
 *
 * @see MembershipListener
 */
public sealed interface MembershipEvent
		permits MemberStatusChangedEvent, MemberPayloadChangedEvent, MemberIncarnationChangedEvent, MemberRemovedEvent {

	/**
	 * Returns the member that changed.
	 * @return the state of the member immediately after the change
	 */
	Member member();

	/**
	 * Returns the reason for the change.
	 * @return the cause and the reporting member
	 */
	Evidence evidence();

}
