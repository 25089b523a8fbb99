package io.membership.publication;

import java.util.HashMap;
import java.util.Map;

import io.membership.MemberUri;
import io.membership.swim.PublicationBridge;
import io.membership.swim.state.Environment;

/**
 * Detects a path MTU black hole, which is a path that drops only large packets, and
 * distinguishes it from random packet loss and from a member that is down. For each
 * member, this class watches one event whose retransmission is backing off, and sends a
 * challenge (a small PING) with each further attempt. If the member answers several
 * challenges in a row while the event stays missing, this class calls
 * {@link Environment#largePacketsLost}.
 * <p>
 * Both ends run the check, because the other end may run an older release.
 */
final class MtuBlackHoleDetector {

	/**
	 * The number of consecutive attempts that must fail while their challenges succeed.
	 * At any rate of random loss, each such outcome has a probability of 1/4 or less.
	 */
	private static final int FAILURE_THRESHOLD = 6;

	private static final int MAX_MEMBERS = 16;

	private final PublicationBridge cluster;

	private final Map<MemberUri, Watch> watches = new HashMap<>(0);

	MtuBlackHoleDetector(PublicationBridge cluster) {
		this.cluster = cluster;
	}

	/** Records that this node has sent a large event that the member still lacks. */
	void onResent(MemberUri member, EventTransferBackoff attempts) {
		if (recordAttempt(member, attempts, true)) {
			this.cluster.environment().largePacketsLost(member);
		}
	}

	/** Records that this node has requested an event, whose size it does not know. */
	void onRequested(MemberUri member, EventTransferBackoff attempts) {
		recordAttempt(member, attempts, false);
	}

	/**
	 * Records that a member offers an event again. Without this offer, unanswered
	 * requests prove nothing: the member may have restarted or discarded the event.
	 */
	void onOffered(MemberUri member, EventTransferBackoff attempts) {
		Watch watch = this.watches.get(member);
		if (watch != null && watch.attempts.equals(attempts) && watch.failures >= FAILURE_THRESHOLD) {
			this.cluster.environment().largePacketsLost(member);
		}
	}

	/** Returns whether this class is sending challenges to a member. */
	boolean isChecking(MemberUri member) {
		Watch watch = this.watches.get(member);
		return watch != null && !watch.attempts.isAbandoned(this.cluster.environment().nanoTime());
	}

	/**
	 * Records an attempt, sends a challenge, and returns whether a black hole is
	 * confirmed.
	 */
	private boolean recordAttempt(MemberUri member, EventTransferBackoff attempts, boolean isSender) {
		if (!attempts.isBackingOff()) {
			return false;
		}
		Watch watch = this.watches.get(member);
		if (watch != null && watch.attempts.equals(attempts)) {
			watch.failures = this.cluster.replayProtection().answeredFirstAttempt(member) ? watch.failures + 1 : 0;
		}
		else if ((watch != null) ? replaces(watch, attempts, isSender) : hasRoom()) {
			watch = new Watch(attempts, isSender);
			this.watches.put(member, watch);
		}
		else {
			return false;
		}
		this.cluster.replayProtection().challenge(member);
		return watch.failures >= FAILURE_THRESHOLD;
	}

	/**
	 * Removes abandoned watches and returns whether another watch can start. An active
	 * watch is never evicted, because otherwise no watch would finish in a large cluster.
	 */
	private boolean hasRoom() {
		long now = this.cluster.environment().nanoTime();
		this.watches.values().removeIf((watch) -> watch.attempts.isAbandoned(now));
		return this.watches.size() < MAX_MEMBERS;
	}

	/**
	 * Returns whether a transfer should replace the watched transfer. A transfer that
	 * this node sends is preferred, because its result does not depend on another offer.
	 */
	private boolean replaces(Watch watch, EventTransferBackoff attempts, boolean isSender) {
		return watch.attempts.isAbandoned(this.cluster.environment().nanoTime())
				|| ((isSender == watch.isSender) ? attempts.count() > watch.attempts.count() + 1 : isSender);
	}

	/** The transfer that is watched on the path to one member. */
	private static final class Watch {

		private final EventTransferBackoff attempts;

		private final boolean isSender;

		private int failures;

		Watch(EventTransferBackoff attempts, boolean isSender) {
			this.attempts = attempts;
			this.isSender = isSender;
		}

	}

}
