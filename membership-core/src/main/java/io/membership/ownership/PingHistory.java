package io.membership.ownership;

import java.util.Collections;
import java.util.Set;

import io.membership.MemberUri;
import io.membership.support.BoundedMap;

/**
 * Remembers how members responded in earlier quorum checks.
 *
 * @param slowMembers the members whose latest direct ping was answered slowly or not at
 * all. They are pinged last, so that a check adds no load to an overloaded member.
 * @param relayedMembers the members that last responded only to an indirect ping
 */
record PingHistory(Set<MemberUri> slowMembers, Set<MemberUri> relayedMembers) {

	PingHistory() {
		this(boundedSet(), boundedSet());
	}

	private static Set<MemberUri> boundedSet() {
		return Collections.newSetFromMap(new BoundedMap<>(2 * QuorumCheck.MAX_PING_TARGETS));
	}

}
