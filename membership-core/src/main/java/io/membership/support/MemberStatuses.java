package io.membership.support;

import io.membership.Member;
import io.membership.MemberStatus;
import org.jspecify.annotations.Nullable;

/** Decides which members may still be running. */
public final class MemberStatuses {

	private MemberStatuses() {
	}

	public static boolean isAliveOrSuspect(MemberStatus status) {
		return status == MemberStatus.ALIVE || status == MemberStatus.SUSPECT;
	}

	/** Returns {@code false} for an unknown member. */
	public static boolean isAliveOrSuspect(@Nullable Member member) {
		return member != null && isAliveOrSuspect(member.status());
	}

}
