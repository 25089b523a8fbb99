package io.membership.messaging;

import java.time.Duration;
import java.util.Map;

import io.membership.Member;
import io.membership.MemberUri;
import io.membership.packet.Message.Capability;
import org.jspecify.annotations.Nullable;

/** The member list, as the message layer reads it. Thread-safe. */
public interface ReadableMembers {

	Member self();

	@Nullable Member get(MemberUri uri);

	Map<MemberUri, Member> snapshot();

	/** Returns whether a member has announced that it keeps running after its leave. */
	boolean isFinishing(MemberUri member);

	/**
	 * Returns how long ago this node saw a dead member change from live to dead, or
	 * {@code null} if it never saw that process live.
	 */
	@Nullable Duration timeSinceDeath(MemberUri member);

	/** Returns whether a member has announced a capability by gossip. */
	boolean announces(MemberUri member, Capability capability);

	/** Returns a number that changes after each change of a member's gossiped state. */
	long version();

}
