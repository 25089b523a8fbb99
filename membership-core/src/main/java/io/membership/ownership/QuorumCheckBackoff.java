package io.membership.ownership;

import java.time.Duration;
import java.util.random.RandomGenerator;

import org.jspecify.annotations.Nullable;

/**
 * Decides when a node that has lost a quorum may check it again. A check costs many times
 * the idle traffic, so continuous checks would sustain an overload after its cause has
 * ended. Waiting is safe, because the node owns no keys of the job in the meantime.
 * <p>
 * The node sends one <em>trial ping</em> at a time, and waits until enough of them were
 * answered promptly. That number is random and grows with the quorum, so that the checks
 * of all members do not hit the network together. Only the protocol thread may use this
 * class.
 */
final class QuorumCheckBackoff {

	/** The number of prompt acks that a node with poor local health needs at least. */
	private static final int MIN_PROMPT_ACKS = 4;

	/** The number of prompt acks that one delayed or missing ack cancels. */
	private static final int PENALTY = 2;

	/**
	 * The time limit of a wait, in protocol periods, which a random factor from 1 to 2
	 * lengthens. Trial pings are direct, so they may keep failing although the quorum is
	 * reachable indirectly. With a limit of 16 periods, the checks would sustain an
	 * overload.
	 */
	private static final int LIMIT_PERIODS = 64;

	/** The time limit for a node whose own probes show no overload. */
	private static final int HEALTHY_LIMIT_PERIODS = 4;

	/** An ack is delayed if it takes a quarter of a period longer than usual. */
	private static final int DELAY_DIVISOR = 4;

	private final RandomGenerator random;

	/** The number of prompt acks that end the wait, or 0 if the node is not waiting. */
	private int requiredPromptAcks;

	private int promptAcks;

	private boolean isTrialUnanswered;

	private long trialNanos;

	private long healthyDeadlineNanos;

	private long deadlineNanos;

	QuorumCheckBackoff(RandomGenerator random) {
		this.random = random;
	}

	/**
	 * Returns whether an ack was so much slower than usual that it indicates congestion.
	 * @param usualRoundTrip the member's smoothed round-trip time, or {@code null} if it
	 * is unknown
	 */
	static boolean isDelayed(long roundTripNanos, @Nullable Duration usualRoundTrip, long periodNanos) {
		return usualRoundTrip != null && roundTripNanos - usualRoundTrip.toNanos() > periodNanos / DELAY_DIVISOR;
	}

	/**
	 * Starts a wait.
	 * @param checkSize the number of acks that the next check needs
	 */
	void start(int checkSize, long now, long periodNanos) {
		this.requiredPromptAcks = MIN_PROMPT_ACKS + this.random.nextInt(checkSize / 2 + 1);
		this.promptAcks = 0;
		this.isTrialUnanswered = false;
		this.healthyDeadlineNanos = now + HEALTHY_LIMIT_PERIODS * periodNanos;
		this.deadlineNanos = now + this.random.nextInt(LIMIT_PERIODS, 2 * LIMIT_PERIODS) * periodNanos;
	}

	/**
	 * Ends the wait if the network has recovered.
	 * @param isHealthy whether this node's own probes show no overload, in which case one
	 * prompt ack is enough
	 * @return whether the node may check its lost quorums
	 */
	boolean tryResume(boolean isHealthy, long now) {
		if (this.promptAcks >= (isHealthy ? 1 : this.requiredPromptAcks)
				|| now - (isHealthy ? this.healthyDeadlineNanos : this.deadlineNanos) >= 0) {
			this.requiredPromptAcks = 0;
		}
		return this.requiredPromptAcks == 0;
	}

	/**
	 * Returns whether a trial ping is due, and if so records it as sent.
	 * @param retryNanos the time between a failed trial ping and the next one
	 */
	boolean tryStartTrial(long now, long retryNanos) {
		if (this.isTrialUnanswered) {
			if (now - this.trialNanos < retryNanos) {
				return false;
			}
			this.promptAcks = Math.max(0, this.promptAcks - PENALTY);
		}
		this.isTrialUnanswered = true;
		this.trialNanos = now;
		return true;
	}

	/** Records the ack of a trial ping. A delayed ack counts as a missing one. */
	void onTrialAck(long roundTripNanos, Duration usualRoundTrip, long periodNanos) {
		if (!isDelayed(roundTripNanos, usualRoundTrip, periodNanos)) {
			this.isTrialUnanswered = false;
			this.promptAcks++;
		}
	}

}
