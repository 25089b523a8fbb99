package io.membership.swim.gossip;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Rumor;
import io.membership.support.BoundedMap;
import io.membership.swim.state.PauseAwareClock;

/**
 * Verifies that a member is unreachable while a Tarantool node is reachable, before the
 * {@link TarantoolVerdictFilter} reports the member to Tarantool nodes.
 * <p>
 * A node that returns from a partition suspects healthy members. Tarantool nodes spread
 * refutations only with their probes, which takes longer than their default timeout from
 * about ten nodes on, so such stale suspicions would end as deaths.
 * <p>
 * A check pings the recipient, then the subject, then the recipient again. The subject is
 * unreachable if only the recipient answers. The first ping excludes a partition that
 * ends during the check, and the last one a partition that begins. The ping to the
 * subject carries the suspicion, so a healthy subject refutes it.
 */
public final class SuspicionVerifier {

	/**
	 * The maximum number of checks that may start within {@link #CHECK_PERIODS} protocol
	 * periods.
	 */
	public static final int MAX_CHECKS = 16;

	/** A check ends after this many protocol periods, and can then be repeated. */
	public static final int CHECK_PERIODS = 2;

	/** The size of the result cache. An evicted result only costs another check. */
	private static final int MAX_RESULTS = 4096;

	private final Supplier<MembershipOptions> options;

	private final PauseAwareClock clock;

	private final BiConsumer<MemberUri, Runnable> ping;

	private final Map<MemberUri, Check> checks = new HashMap<>(0);

	/** The incarnation in which each member was found unreachable. */
	private final Map<MemberUri, Long> unreachable = new BoundedMap<>(MAX_RESULTS);

	/**
	 * Creates the verifier of one node.
	 * @param ping pings a member and runs the action if it answers
	 */
	public SuspicionVerifier(Supplier<MembershipOptions> options, PauseAwareClock clock,
			BiConsumer<MemberUri, Runnable> ping) {
		this.options = options;
		this.clock = clock;
		this.ping = ping;
	}

	/**
	 * Returns whether the subject of a rumor was found unreachable in that incarnation.
	 */
	boolean isVerified(Rumor suspicion) {
		Long incarnation = this.unreachable.get(suspicion.uri());
		return incarnation != null && incarnation == suspicion.incarnation();
	}

	/** Returns whether a check of a member may start now. */
	boolean canVerify(MemberUri subject) {
		return this.checks.size() < MAX_CHECKS && !this.checks.containsKey(subject);
	}

	/**
	 * Starts a check asynchronously. The caller must test {@link #canVerify} first.
	 * @param onVerified runs if the subject is unreachable
	 */
	void verify(Rumor suspicion, MemberUri recipient, Runnable onVerified) {
		MemberUri subject = suspicion.uri();
		Check check = new Check(subject, suspicion.incarnation(), recipient, onVerified);
		this.checks.put(subject, check);
		this.clock.timer()
			.schedule(this.options.get().protocolPeriod().multipliedBy(CHECK_PERIODS),
					() -> this.checks.remove(subject));
		this.clock.timer().schedule(Duration.ZERO, () -> this.ping.accept(recipient, check::pingSubject));
	}

	private final class Check {

		private final MemberUri subject;

		private final long incarnation;

		private final MemberUri recipient;

		private final Runnable onVerified;

		private boolean subjectAnswered;

		Check(MemberUri subject, long incarnation, MemberUri recipient, Runnable onVerified) {
			this.subject = subject;
			this.incarnation = incarnation;
			this.recipient = recipient;
			this.onVerified = onVerified;
		}

		void pingSubject() {
			SuspicionVerifier.this.ping.accept(this.subject, () -> this.subjectAnswered = true);
			SuspicionVerifier.this.clock.deadline()
				.schedule(SuspicionVerifier.this.options.get().ackTimeout(), this::pingRecipientAgain);
		}

		private void pingRecipientAgain() {
			if (!this.subjectAnswered) {
				SuspicionVerifier.this.ping.accept(this.recipient, this::finish);
			}
		}

		private void finish() {
			if (!this.subjectAnswered) {
				SuspicionVerifier.this.unreachable.put(this.subject, this.incarnation);
				this.onVerified.run();
			}
		}

	}

}
