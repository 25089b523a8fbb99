package io.membership.events;

import java.util.HashMap;
import java.util.Map;

import io.membership.MemberUri;
import io.membership.swim.EventProtocolBridge;
import io.membership.swim.state.ProtocolEnvironment;

/**
 * Detects a path MTU black hole, which is a network path that drops only large packets.
 * Random packet loss and a member that is down must not be mistaken for a black hole.
 * <p>
 * For each member, this class watches one published event whose transfer has failed many
 * times. With each further attempt to transfer the event, this class also sends a small
 * PING, called a challenge. If the member answers several challenges in a row while the
 * event stays missing, this class calls {@link ProtocolEnvironment#largePacketsLost}.
 * <p>
 * A node runs this check both when it sends an event and when it requests one, so that
 * both ends log the warning.
 */
final class MtuBlackHoleDetector {

	/**
	 * The number of consecutive suspicious attempts that confirm a black hole. An attempt
	 * is suspicious if the event is lost although the small PING is answered. With random
	 * packet loss, the probability that one attempt is suspicious is 1/4 or less.
	 */
	private static final int FAILURE_THRESHOLD = 6;

	private static final int MAX_MEMBERS = 16;

	private final EventProtocolBridge bridge;

	private final Map<MemberUri, WatchedTransfer> watches = new HashMap<>(0);

	MtuBlackHoleDetector(EventProtocolBridge bridge) {
		this.bridge = bridge;
	}

	/**
	 * Records that this node has resent a large event to a member. Reports a black hole
	 * if enough attempts have failed.
	 */
	void onResent(MemberUri member, EventTransferBackoff attempts) {
		if (recordAttempt(member, attempts, true)) {
			this.bridge.environment().largePacketsLost(member);
		}
	}

	/**
	 * Records that this node has requested an event from a member. This method never
	 * reports a black hole. {@link #onOffered} does that later.
	 */
	void onRequested(MemberUri member, EventTransferBackoff attempts) {
		recordAttempt(member, attempts, false);
	}

	/**
	 * Handles a member's announcement of an event that this node is missing. Reports a
	 * black hole if enough requests for the event have failed.
	 * <p>
	 * Failed requests alone do not prove a black hole. The member may have restarted, or
	 * may have discarded the event. The announcement shows that the member still has the
	 * event.
	 */
	void onOffered(MemberUri member, EventTransferBackoff attempts) {
		WatchedTransfer watch = this.watches.get(member);
		if (watch != null && watch.attempts.equals(attempts) && watch.failures >= FAILURE_THRESHOLD) {
			this.bridge.environment().largePacketsLost(member);
		}
	}

	/** Returns whether this class is sending challenges to a member. */
	boolean isChecking(MemberUri member) {
		WatchedTransfer watch = this.watches.get(member);
		return watch != null && !watch.attempts.isAbandoned(this.bridge.environment().nanoTime());
	}

	/**
	 * Records an attempt, sends a challenge, and returns whether a black hole is
	 * confirmed.
	 */
	private boolean recordAttempt(MemberUri member, EventTransferBackoff attempts, boolean isSender) {
		if (!attempts.isBackingOff()) {
			return false;
		}
		WatchedTransfer watch = this.watches.get(member);
		if (watch != null && watch.attempts.equals(attempts)) {
			watch.failures = this.bridge.replayProtection().answeredFirstAttempt(member) ? watch.failures + 1 : 0;
		}
		else if ((watch != null) ? shouldReplace(watch, attempts, isSender) : hasRoom()) {
			watch = new WatchedTransfer(attempts, isSender);
			this.watches.put(member, watch);
		}
		else {
			return false;
		}
		this.bridge.replayProtection().challenge(member);
		return watch.failures >= FAILURE_THRESHOLD;
	}

	/**
	 * Returns whether there is room to watch another member. This method first stops
	 * watching the transfers that are no longer retried.
	 * <p>
	 * An active transfer is never evicted to make room. In a large cluster, new transfers
	 * would otherwise evict each watched transfer before its check could finish.
	 */
	private boolean hasRoom() {
		long now = this.bridge.environment().nanoTime();
		this.watches.values().removeIf((watch) -> watch.attempts.isAbandoned(now));
		return this.watches.size() < MAX_MEMBERS;
	}

	/**
	 * Returns whether to watch a new transfer instead of the currently watched transfer.
	 * <p>
	 * An abandoned transfer is always replaced. Otherwise, a transfer that this node
	 * sends is preferred to a transfer that this node requests. The reason is that a
	 * sender can report a black hole at once. A requester must wait until the other
	 * member announces the event again.
	 * <p>
	 * If both transfers have the same direction, the new transfer must have at least two
	 * more attempts.
	 */
	private boolean shouldReplace(WatchedTransfer watch, EventTransferBackoff attempts, boolean isSender) {
		return watch.attempts.isAbandoned(this.bridge.environment().nanoTime())
				|| ((isSender == watch.isSender) ? attempts.count() > watch.attempts.count() + 1 : isSender);
	}

	/** The transfer that is watched on the path to one member. */
	private static final class WatchedTransfer {

		private final EventTransferBackoff attempts;

		private final boolean isSender;

		private int failures;

		WatchedTransfer(EventTransferBackoff attempts, boolean isSender) {
			this.attempts = attempts;
			this.isSender = isSender;
		}

	}

}
