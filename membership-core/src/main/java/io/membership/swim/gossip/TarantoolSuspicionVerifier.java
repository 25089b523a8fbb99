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
 * Confirms that a suspected member is really unreachable, before this node reports the
 * suspicion to a Tarantool node. {@link TarantoolDeathRumorFilter} requests the checks.
 * <p>
 * The checks are needed because a node that returns from a partition suspects healthy
 * members. Those members refute the suspicion. But Tarantool nodes spread a refutation
 * slowly, because they only piggyback it on their probes. In a cluster of about ten nodes
 * or more, the default suspect timeout expires before the refutation has spread. The
 * Tarantool nodes would then declare the healthy members dead.
 * <p>
 * The suspected member is called the <em>subject</em>. The Tarantool node is called the
 * <em>recipient</em>. A check pings the recipient, then the subject, and then the
 * recipient again. The subject counts as unreachable if the subject does not answer and
 * the recipient answers both pings. The recipient's answers show that this node's own
 * network worked just before and just after the ping to the subject. The ping to the
 * subject carries the suspicion, so that a healthy subject can refute it.
 */
public final class TarantoolSuspicionVerifier {

	/**
	 * The maximum number of checks that may start within {@link #CHECK_PERIODS} protocol
	 * periods.
	 */
	public static final int MAX_CHECKS = 16;

	/**
	 * The lifetime of a check in protocol periods. After this time, the same member can
	 * be checked again.
	 */
	public static final int CHECK_PERIODS = 2;

	/**
	 * The maximum number of cached check results. Eviction is harmless, because the
	 * member is simply checked again.
	 */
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
	public TarantoolSuspicionVerifier(Supplier<MembershipOptions> options, PauseAwareClock clock,
			BiConsumer<MemberUri, Runnable> ping) {
		this.options = options;
		this.clock = clock;
		this.ping = ping;
	}

	/**
	 * Returns whether a check found the suspected member unreachable. The check must have
	 * been for the same incarnation as the given suspicion.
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
			TarantoolSuspicionVerifier.this.ping.accept(this.subject, () -> this.subjectAnswered = true);
			TarantoolSuspicionVerifier.this.clock.responseTimer()
				.schedule(TarantoolSuspicionVerifier.this.options.get().ackTimeout(), this::pingRecipientAgain);
		}

		private void pingRecipientAgain() {
			if (!this.subjectAnswered) {
				TarantoolSuspicionVerifier.this.ping.accept(this.recipient, this::finish);
			}
		}

		private void finish() {
			if (!this.subjectAnswered) {
				TarantoolSuspicionVerifier.this.unreachable.put(this.subject, this.incarnation);
				this.onVerified.run();
			}
		}

	}

}
