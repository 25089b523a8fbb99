package io.membership;

import java.util.Map;

import org.jspecify.annotations.Nullable;

/**
 * Signals that a known member changed its metadata (payload).
 *
 * @param member the member after the change
 * @param previous the immutable payload before the change
 * @param evidence how this node learned of the change
 */
public record MemberPayloadChangedEvent(Member member, Map<String, @Nullable Object> previous,
		Evidence evidence) implements MembershipEvent {

}
