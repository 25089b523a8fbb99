package io.membership.messaging;

import java.time.Duration;
import java.util.Map;

import io.membership.Member;
import io.membership.MemberUri;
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

	/** Returns whether a member has announced that it needs no cache evictions. */
	boolean hasNoCaches(MemberUri member);

	/** Returns a number that changes after each change of a member's gossiped state. */
	long version();

}
