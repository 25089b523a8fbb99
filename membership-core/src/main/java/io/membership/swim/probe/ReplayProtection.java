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
import io.membership.message.Message;
import io.membership.message.ProbeData;
import io.membership.message.Rumor;
import io.membership.support.BoundedMap;
import io.membership.support.Durations;
import io.membership.swim.gossip.AddressValidation;
import io.membership.swim.state.Capabilities;
import io.membership.swim.state.DepartedMembers;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.PauseAwareClock;
import io.membership.swim.state.Scheduler;
import io.membership.swim.state.Transport;
import org.jspecify.annotations.Nullable;

/**
 * Protects published events against replay, by checking that a message was sent recently
 * and during the lifetime of this process. Rumors need no such check, because a later
 * incarnation supersedes an old rumor.
 * <p>
 * A message is fresh if its sender sent it after answering a request from this process.
 * Authenticated packets carry sequence numbers, which establish that order. OSCORE
 * recovers its replay window in the same way (RFC 8613 §B.1.2).
 * <p>
 * The ACK of any probe serves as the answer. If there has been none, this node sends a
 * challenge: a PING with a token that members of all versions echo. An unanswered
 * challenge starts no suspicion, and its answer may take longer than the ack timeout.
 */
public final class ReplayProtection {

	/**
	 * The PING data keys of a challenge's token: this process's boot id and its uptime.
	 */
	private static final String BOOT_ID_KEY = "b";

	private static final String UPTIME_KEY = "u";

	/** How long after a challenge its answer is accepted as proof of freshness. */
	private static final long PROOF_VALIDITY_NANOS = TimeUnit.SECONDS.toNanos(30);

	/**
	 * The number of protocol periods for which a member can be paused before it is
	 * declared dead.
	 */
	private static final int UNDETECTED_PAUSE_PERIODS = 10;

	private static final int MAX_CHALLENGES = 64;

	private final Scheduler scheduler;

	private final Transport transport;

	private final Supplier<MembershipOptions> options;

	private final PauseAwareClock clock;

	private final MemberTable table;

	private final Capabilities capabilities;

	private final AddressValidation addresses;

	private final LongSupplier roundTripNanos;

	private final long startNanos;

	/** The latest challenge for each recently challenged member. */
	private final Map<MemberUri, Challenge> challenges = new BoundedMap<>(MAX_CHALLENGES);

	public ReplayProtection(Scheduler scheduler, Transport transport, Supplier<MembershipOptions> options,
			PauseAwareClock clock, MemberTable table, Capabilities capabilities, AddressValidation addresses,
			LongSupplier roundTripNanos) {
		this.scheduler = scheduler;
		this.transport = transport;
		this.options = options;
		this.clock = clock;
		this.table = table;
		this.capabilities = capabilities;
		this.addresses = addresses;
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
	 * Challenges the source of a PING that is not proven fresh. The PING may describe an
	 * earlier process of the source, and the answer corrects that. The early challenge
	 * also lets this node accept a joining member's first event, even if the member stops
	 * right after publishing it.
	 */
	public void challengeUnprovenSource(ProbeData ping) {
		MemberUri source = ping.source();
		if (!this.transport.format().wasSentSince(this.startNanos) && this.capabilities.ownCapabilities() != 0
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
		this.transport.format().markSenderFresh(sentNanos);
		this.capabilities.recordTarget(data);
		Challenge last = this.challenges.get(sender);
		if (last == null || last.clockLagNanos != null) {
			return false;
		}
		long clockLag = TimeUnit.MICROSECONDS.toNanos(Math.max(0, data.sentAt() - data.answeredAt()));
		this.challenges.put(sender, new Challenge(this.scheduler.nanoTime(), clockLag, last.isRetry));
		return true;
	}

	/**
	 * Sends a challenge to a member, unless one was sent within the retry interval and is
	 * still pending.
	 */
	public void challenge(MemberUri member) {
		long now = this.scheduler.nanoTime();
		Challenge last = this.challenges.get(member);
		if (last != null && last.clockLagNanos == null && now - last.nanos < retryInterval().toNanos()) {
			return;
		}
		this.challenges.put(member, new Challenge(now, null, isChallengePending(member)));
		Map<String, Long> token = new LinkedHashMap<>();
		token.put(BOOT_ID_KEY, this.capabilities.bootId());
		token.put(UPTIME_KEY, TimeUnit.NANOSECONDS.toMillis(this.clock.nanoTime() - this.startNanos));
		ProbeData data = new ProbeData(this.table.selfUri(), member, this.scheduler.nowMicros(), ProbeData.UNKNOWN,
				token);
		Message ping = new Message.Ping(this.table.selfUri(), this.capabilities.withIntroduction(data), List.of());
		if (this.addresses.hasCreditFor(member, ping)) {
			this.addresses.send(member, ping);
		}
	}

	/** Returns the minimum interval before a request to a member is repeated. */
	public Duration retryInterval() {
		return Durations.longer(this.options.get().ackTimeout().dividedBy(4), Duration.ofMillis(10));
	}

	/** Returns whether a challenge to the member is still unanswered. */
	public boolean isChallengePending(MemberUri member) {
		Challenge last = this.challenges.get(member);
		return last != null && last.clockLagNanos == null;
	}

	/** Returns whether the member answered its last challenge on the first attempt. */
	public boolean answeredFirstAttempt(MemberUri member) {
		Challenge last = this.challenges.get(member);
		return last != null && last.clockLagNanos != null && !last.isRetry;
	}

	/**
	 * Checks the freshness of an event in the message that is being received, and
	 * challenges the sender if proof is missing.
	 * @param ageNanos the age of the event according to the sender
	 * @param marginNanos how much older the event could be without predating this process
	 */
	public Verdict check(MemberUri sender, long ageNanos, long marginNanos) {
		boolean proven = this.transport.format().wasSentSince(this.clock.nanoTime() - PROOF_VALIDITY_NANOS);
		Verdict verdict = proven ? checkAge(sender, ageNanos, marginNanos) : Verdict.UNPROVEN;
		if (verdict == Verdict.UNPROVEN) {
			challenge(sender);
		}
		return verdict;
	}

	/**
	 * Checks whether the sender may have understated the event's age. The clocks of a
	 * suspended virtual machine stop, so after resuming it reports old events as new.
	 * This node sees two signs of that: the member was absent, and its clock is behind.
	 * Either sign alone is harmless, so the shorter of the two durations is used.
	 */
	private Verdict checkAge(MemberUri sender, long ageNanos, long marginNanos) {
		long now = this.scheduler.nanoTime();
		Rumor known = this.table.get(sender);
		DepartedMembers.Absence absence = (known != null && known.status() != MemberStatus.LEFT)
				? this.table.departed().lastAbsence(sender) : null;
		long undetectedPauseNanos = UNDETECTED_PAUSE_PERIODS * this.options.get().protocolPeriod().toNanos();
		if (absence == null || now - absence.untilNanos() > ageNanos
				|| absence.nanos() <= marginNanos - undetectedPauseNanos) {
			return Verdict.FRESH;
		}
		Challenge last = this.challenges.get(sender);
		if (last == null || last.clockLagNanos == null
				|| absence.untilNanos() - last.nanos > this.clock.maxUndetectedPauseNanos()) {
			return Verdict.UNPROVEN;
		}
		return (last.clockLagNanos <= marginNanos) ? Verdict.FRESH : Verdict.STALE;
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
	 * @param nanos the time of the answer, or the time of sending while there is no
	 * answer
	 * @param clockLagNanos the minimum lag of the member's clock, or {@code null} while
	 * there is no answer
	 * @param isRetry whether the previous challenge was unanswered
	 */
	private record Challenge(long nanos, @Nullable Long clockLagNanos, boolean isRetry) {

	}

}
