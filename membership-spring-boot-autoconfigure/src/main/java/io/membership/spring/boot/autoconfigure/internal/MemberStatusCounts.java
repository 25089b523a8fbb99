package io.membership.spring.boot.autoconfigure.internal;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.Membership;

/**
 * Counts members by status, for endpoints, health indicators and gauges.
 */
public final class MemberStatusCounts {

	private MemberStatusCounts() {
	}

	public static long of(Membership membership, MemberStatus status) {
		return membership.members().values().stream().filter((member) -> member.status() == status).count();
	}

	/**
	 * Returns the number of members in each status, keyed by the status's display name.
	 */
	public static Map<String, Integer> of(Collection<Member> members) {
		Map<String, Integer> counts = new LinkedHashMap<>();
		for (MemberStatus status : MemberStatus.values()) {
			counts.put(status.displayName(), 0);
		}
		members.forEach((member) -> counts.merge(member.status().displayName(), 1, Integer::sum));
		return counts;
	}

}
