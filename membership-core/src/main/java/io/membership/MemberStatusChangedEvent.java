package io.membership;

import org.jspecify.annotations.Nullable;

/**
 * Signals that a member was added to the member list or that its status changed.
 *
 * @param member the member after the change
 * @param previous the status before the change, or {@code null} if the member is new
 * @param evidence why the status changed
 */
public record MemberStatusChangedEvent(Member member, @Nullable MemberStatus previous,
		Evidence evidence) implements MembershipEvent {

	/**
	 * Returns the status after the change.
	 * @return the new status
	 */
	public MemberStatus status() {
		return this.member.status();
	}

}
