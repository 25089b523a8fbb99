package io.membership.support;

import io.membership.Evidence;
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

	/** Returns whether a failed member's host has reported its port as closed. */
	public static boolean wasRefused(@Nullable Evidence evidence) {
		return evidence != null && (evidence.cause() == Evidence.Cause.REFUSED || !evidence.refused().isEmpty());
	}

}
