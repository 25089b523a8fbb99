package io.membership.swim.probe;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.packet.Message;
import io.membership.packet.ProbeData;
import io.membership.packet.Rumor;
import io.membership.support.BoundedMap;
import io.membership.support.Durations;
import io.membership.swim.gossip.AmplificationLimiter;
import io.membership.swim.state.CapabilityNegotiator;
import io.membership.swim.state.DepartedMembers;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.PauseAwareClock;
import io.membership.swim.state.ProtocolEnvironment;
import org.jspecify.annotations.Nullable;

/**
 * Protects published application events against replay attacks by checking that their
 * messages are fresh. A message is <em>fresh</em> if it was sent recently and after this
 * process started. Gossiped member states need no such check, because the member's newer
 * incarnation overrides a replayed state.
 * <p>
 * When a member answers a request from this process, the answer is known to be fresh.
 * Authenticated packets carry sequence numbers, so every later packet from that member is
 * known to be fresh too. OSCORE recovers its replay window in the same way (RFC 8613
 * §B.1.2).
 * <p>
 * The ACK of any probe can serve as that answer. If there is no recent ACK, this node
 * sends a <em>challenge</em>. A challenge is a PING that contains a token. Members of
 * every release echo the token in their ACK. Unlike a probe, an unanswered challenge
 * starts no suspicion. The answer to a challenge is accepted even after the ack timeout.
 */
public final class EventReplayProtection {

	/**
	 * The map key under which a challenge carries the boot id. The boot id is a random
	 * number that identifies this process. The boot id and the uptime of this process
	 * form the token that the challenged member must echo.
	 */
	private static final String BOOT_ID_KEY = "b";

	private static final String UPTIME_KEY = "u";

	/** How long after a challenge its answer is accepted as proof of freshness. */
	private static final long PROOF_VALIDITY_NANOS = TimeUnit.SECONDS.toNanos(30);

	/**
	 * An upper bound, in protocol periods, for how long a member can be paused before the
	 * cluster declares it dead.
	 */
	private static final int UNDETECTED_PAUSE_PERIODS = 10;

	private static final int MAX_CHALLENGES = 64;

	private final ProtocolEnvironment environment;

	private final Supplier<MembershipOptions> options;

	private final PauseAwareClock clock;

	private final MemberTable table;

	private final CapabilityNegotiator capabilities;

	private final AmplificationLimiter limiter;

	private final LongSupplier roundTripNanos;

	private final long startNanos;

	/** The latest challenge for each recently challenged member. */
	private final Map<MemberUri, Challenge> challenges = new BoundedMap<>(MAX_CHALLENGES);

	public EventReplayProtection(ProtocolEnvironment environment, Supplier<MembershipOptions> options,
			PauseAwareClock clock, MemberTable table, CapabilityNegotiator capabilities, AmplificationLimiter limiter,
			LongSupplier roundTripNanos) {
		this.environment = environment;
		this.options = options;
		this.clock = clock;
		this.table = table;
		this.capabilities = capabilities;
		this.limiter = limiter;
		this.roundTripNanos = roundTripNanos;
		this.startNanos = clock.nanoTime();
	}

	/**
	 * Returns the estimated maximum transit time of a packet in nanoseconds, which is the
	 * round-trip time of the last direct probe.
	 */
	public long transitTimeNanos() {
		return this.roundTripNanos.getAsLong();
	}

	/**
	 * Challenges the member that started a probe of this node, unless the PING is already
	 * known to be fresh. The challenge has two purposes:
	 * <ul>
	 * <li>The PING lists the protocol extensions that the member supports. If the PING is
	 * a replay from before the member restarted, that list may be outdated. The answer to
	 * the challenge contains the current list.</li>
	 * <li>A joining member proves its freshness before it publishes its first event. A
	 * later challenge could go unanswered, because the member may stop right after
	 * publishing. This node would then have to drop the event.</li>
	 * </ul>
	 */
	public void challengeUnprovenSource(ProbeData ping) {
		MemberUri source = ping.source();
		if (!this.environment.format().wasSentSince(this.startNanos) && this.capabilities.ownCapabilities() != 0
				&& this.table.isSelf(ping.target()) && !ping.extra().containsKey(BOOT_ID_KEY) && source != null
				&& !this.table.isSelf(source) && this.table.get(source) != null) {
			challenge(source);
		}
	}

	/**
	 * Processes the challenge token in an ACK, if there is one. Returns whether the ACK
	 * answers a pending challenge.
	 */
	public boolean completeChallenge(MemberUri sender, ProbeData data) {
		if (!(data.extra().get(BOOT_ID_KEY) instanceof Long bootId
				&& data.extra().get(UPTIME_KEY) instanceof Long millis) || bootId != this.capabilities.bootId()
				|| !sender.equals(data.target())) {
			return false;
		}
		long sentNanos = this.startNanos + TimeUnit.MILLISECONDS.toNanos(millis);
		long elapsed = this.clock.nanoTime() - sentNanos;
		if (elapsed < 0 || elapsed > PROOF_VALIDITY_NANOS) {
			return false;
		}
		this.environment.format().markSenderFresh(sentNanos);
		this.capabilities.recordTargetAnnouncement(data);
		Challenge lastChallenge = this.challenges.get(sender);
		if (lastChallenge == null || lastChallenge.clockLagNanos != null) {
			return false;
		}
		long clockLag = TimeUnit.MICROSECONDS.toNanos(Math.max(0, data.sentAt() - data.answeredAt()));
		this.challenges.put(sender, new Challenge(this.environment.nanoTime(), clockLag, lastChallenge.isRetry));
		return true;
	}

	/**
	 * Sends a challenge to a member, unless one was sent within the retry interval and is
	 * still pending.
	 */
	public void challenge(MemberUri member) {
		long now = this.environment.nanoTime();
		Challenge lastChallenge = this.challenges.get(member);
		if (lastChallenge != null && lastChallenge.clockLagNanos == null
				&& now - lastChallenge.nanos < retryInterval().toNanos()) {
			return;
		}
		this.challenges.put(member, new Challenge(now, null, isChallengePending(member)));
		Map<String, Long> token = new LinkedHashMap<>();
		token.put(BOOT_ID_KEY, this.capabilities.bootId());
		token.put(UPTIME_KEY, TimeUnit.NANOSECONDS.toMillis(this.clock.nanoTime() - this.startNanos));
		ProbeData data = new ProbeData(this.table.selfUri(), member, this.environment.nowMicros(), ProbeData.UNKNOWN,
				token);
		Message ping = new Message.Ping(this.table.selfUri(), this.capabilities.withAnnouncement(data), List.of());
		if (this.limiter.hasCreditFor(member, ping)) {
			this.limiter.send(member, ping);
		}
	}

	/** Returns the minimum interval before a request to a member is repeated. */
	public Duration retryInterval() {
		return Durations.longer(this.options.get().ackTimeout().dividedBy(4), Duration.ofMillis(10));
	}

	/** Returns whether a challenge to the member is still unanswered. */
	public boolean isChallengePending(MemberUri member) {
		Challenge lastChallenge = this.challenges.get(member);
		return lastChallenge != null && lastChallenge.clockLagNanos == null;
	}

	/** Returns whether the member answered its last challenge on the first attempt. */
	public boolean answeredFirstAttempt(MemberUri member) {
		Challenge lastChallenge = this.challenges.get(member);
		return lastChallenge != null && lastChallenge.clockLagNanos != null && !lastChallenge.isRetry;
	}

	/**
	 * Checks whether a published event is fresh. The event must be part of the message
	 * that is being processed. If freshness cannot be proven yet, this method challenges
	 * the sender.
	 * @param ageNanos the age of the event according to the sender
	 * @param marginNanos how long after the start of this process the event was
	 * published, according to the sender. For example, if this process started 60 s ago
	 * and the claimed age is 10 s, the margin is 50 s. If the sender understates the age
	 * by more than 50 s, the event is older than this process.
	 */
	public Verdict check(MemberUri sender, long ageNanos, long marginNanos) {
		boolean proven = this.environment.format().wasSentSince(this.clock.nanoTime() - PROOF_VALIDITY_NANOS);
		return challengeIfUnproven(sender, proven ? checkAge(sender, ageNanos, marginNanos) : Verdict.UNPROVEN);
	}

	/** Like {@link #check}, for an event from a connection, which cannot be a replay. */
	public Verdict checkFromConnection(MemberUri sender, long ageNanos, long marginNanos) {
		return challengeIfUnproven(sender, checkAge(sender, ageNanos, marginNanos));
	}

	private Verdict challengeIfUnproven(MemberUri sender, Verdict verdict) {
		if (verdict == Verdict.UNPROVEN) {
			challenge(sender);
		}
		return verdict;
	}

	/**
	 * Checks whether an event may be older than its sender claims. The clocks of a
	 * virtual machine stop while the machine is suspended. A sender that was suspended
	 * for a minute therefore reports ages that are a minute too low.
	 * <p>
	 * A suspension leaves two signs. First, this node saw the sender as dead or unknown
	 * for some time. Second, the sender's clock is now behind. One sign alone can have
	 * another cause, such as a network partition or a wrong clock. The event is therefore
	 * stale only if both signs indicate a suspension longer than {@code marginNanos}.
	 * <p>
	 * This node needs a challenge to measure the sender's clock. If the first sign is
	 * present, the result is {@code UNPROVEN} until the sender has answered a challenge.
	 */
	private Verdict checkAge(MemberUri sender, long ageNanos, long marginNanos) {
		long now = this.environment.nanoTime();
		Rumor known = this.table.get(sender);
		DepartedMembers.Absence absence = (known != null && known.status() != MemberStatus.LEFT)
				? this.table.departed().lastAbsence(sender) : null;
		long undetectedPauseNanos = UNDETECTED_PAUSE_PERIODS * this.options.get().protocolPeriod().toNanos();
		if (absence == null || now - absence.untilNanos() > ageNanos
				|| absence.nanos() <= marginNanos - undetectedPauseNanos) {
			return Verdict.FRESH;
		}
		Challenge lastChallenge = this.challenges.get(sender);
		if (lastChallenge == null || lastChallenge.clockLagNanos == null
				|| absence.untilNanos() - lastChallenge.nanos > this.clock.maxUndetectedPauseNanos()) {
			return Verdict.UNPROVEN;
		}
		return (lastChallenge.clockLagNanos <= marginNanos) ? Verdict.FRESH : Verdict.STALE;
	}

	/** The result of a freshness check. */
	public enum Verdict {

		FRESH,

		/**
		 * Freshness is not proven yet. The caller should request the event again after
		 * the sender has answered the challenge.
		 */
		UNPROVEN,

		STALE

	}

	/**
	 * A challenge sent to a member.
	 *
	 * @param nanos when the answer arrived, or when the challenge was sent if it is still
	 * unanswered
	 * @param clockLagNanos a lower bound of how far the member's clock is behind this
	 * node's clock, or {@code null} if the challenge is still unanswered
	 * @param isRetry whether the previous challenge was unanswered
	 */
	private record Challenge(long nanos, @Nullable Long clockLagNanos, boolean isRetry) {

	}

}
