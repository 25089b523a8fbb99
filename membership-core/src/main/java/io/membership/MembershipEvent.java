package io.membership;

/**
 * A change to this node's member list. Events about the same member are delivered in
 * order. {@link Membership#members()} already reflects a change when its event is
 * delivered.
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
