package io.membership.swim;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.ProbeData;
import io.membership.message.Rumor;
import io.membership.support.Durations;
import io.membership.support.Latest;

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
public final class Freshness {

	/**
	 * The PING data keys of a challenge's token: this process's boot id and its uptime.
	 */
	private static final String BOOT = "b";

	private static final String UPTIME = "u";

	/** How long after a challenge its answer is accepted as proof of freshness. */
	private static final long VALID = TimeUnit.SECONDS.toNanos(30);

	/**
	 * The number of protocol periods for which a member can be paused before it is
	 * declared dead.
	 */
	private static final int UNMISSED_PERIODS = 10;

	private static final int MOST_CHALLENGES = 64;

	private final Scheduler scheduler;

	private final Transport transport;

	private final Supplier<MembershipOptions> options;

	private final Clock clock;

	private final MemberTable table;

	private final Abilities abilities;

	private final AddressValidation addresses;

	private final LongSupplier roundTripNanos;

	private final long begunNanos;

	/** The latest challenge for each recently challenged member. */
	private final Map<MemberUri, Challenge> challenges = new Latest<>(MOST_CHALLENGES);

	Freshness(Scheduler scheduler, Transport transport, Supplier<MembershipOptions> options, Clock clock,
			MemberTable table, Abilities abilities, AddressValidation addresses, LongSupplier roundTripNanos) {
		this.scheduler = scheduler;
		this.transport = transport;
		this.options = options;
		this.clock = clock;
		this.table = table;
		this.abilities = abilities;
		this.addresses = addresses;
		this.roundTripNanos = roundTripNanos;
		this.begunNanos = clock.nanoTime();
	}

	/**
	 * Returns the estimated maximum transit time of a packet in nanoseconds, which is the
	 * round-trip time of the last direct probe.
	 */
	public long way() {
		return this.roundTripNanos.getAsLong();
	}

	/**
	 * Challenges the source of a PING that is not proven fresh. The PING may describe an
	 * earlier process of the source, and the answer corrects that. The early challenge
	 * also lets this node accept a joining member's first event, even if the member stops
	 * right after publishing it.
	 */
	void challengeUnprovenSource(ProbeData ping) {
		MemberUri source = ping.source();
		if (!this.transport.format().isSaidSince(this.begunNanos) && this.abilities.ownAbilities() != 0
				&& this.table.isSelf(ping.target()) && !ping.extra().containsKey(BOOT) && source != null
				&& !this.table.isSelf(source) && this.table.get(source) != null) {
			challenge(source);
		}
	}

	/**
	 * Processes the challenge token in an ACK, if there is one. Returns whether the ACK
	 * answers a pending challenge.
	 */
	boolean settlesChallenge(MemberUri sender, ProbeData data) {
		if (!(data.extra().get(BOOT) instanceof Long bootId && data.extra().get(UPTIME) instanceof Long millis)
				|| bootId != this.abilities.bootId() || !sender.equals(data.target())) {
			return false;
		}
		long askedNanos = this.begunNanos + TimeUnit.MILLISECONDS.toNanos(millis);
		long elapsed = this.clock.nanoTime() - askedNanos;
		if (elapsed < 0 || elapsed > VALID) {
			return false;
		}
		this.transport.format().markSenderFresh(askedNanos);
		this.abilities.learnOfTarget(data);
		Challenge last = this.challenges.get(sender);
		if (last == null || last.behindNanos != null) {
			return false;
		}
		long behind = TimeUnit.MICROSECONDS.toNanos(Math.max(0, data.sentAt() - data.answeredAt()));
		this.challenges.put(sender, new Challenge(this.scheduler.nanoTime(), behind, last.isRepetition));
		return true;
	}

	/**
	 * Sends a challenge to a member, unless one was sent within the retry interval and is
	 * still pending.
	 */
	public void challenge(MemberUri member) {
		long now = this.scheduler.nanoTime();
		Challenge last = this.challenges.get(member);
		if (last != null && last.behindNanos == null && now - last.nanos < patience().toNanos()) {
			return;
		}
		this.challenges.put(member, new Challenge(now, null, isAwaited(member)));
		Map<String, Long> token = new LinkedHashMap<>();
		token.put(BOOT, this.abilities.bootId());
		token.put(UPTIME, TimeUnit.NANOSECONDS.toMillis(this.clock.nanoTime() - this.begunNanos));
		ProbeData data = new ProbeData(this.table.selfUri(), member, this.scheduler.nowMicros(), ProbeData.UNKNOWN,
				token);
		Message ping = new Message.Ping(this.table.selfUri(), this.abilities.introduce(data), List.of());
		if (this.addresses.covers(member, ping)) {
			this.addresses.send(member, ping);
		}
	}

	/** Returns the minimum interval before a request to a member is repeated. */
	public Duration patience() {
		return Durations.longer(this.options.get().ackTimeout().dividedBy(4), Duration.ofMillis(10));
	}

	/** Returns whether a challenge to the member is still unanswered. */
	public boolean isAwaited(MemberUri member) {
		Challenge last = this.challenges.get(member);
		return last != null && last.behindNanos == null;
	}

	/** Returns whether the member answered its last challenge on the first attempt. */
	public boolean answeredAtOnce(MemberUri member) {
		Challenge last = this.challenges.get(member);
		return last != null && last.behindNanos != null && !last.isRepetition;
	}

	/**
	 * Checks the freshness of an event in the message that is being received, and
	 * challenges the sender if proof is missing.
	 * @param ageNanos the age of the event according to the sender
	 * @param marginNanos how much older the event could be without predating this process
	 */
	public Verdict judge(MemberUri sender, long ageNanos, long marginNanos) {
		boolean proven = this.transport.format().isSaidSince(this.clock.nanoTime() - VALID);
		Verdict verdict = proven ? judgeAge(sender, ageNanos, marginNanos) : Verdict.UNPROVEN;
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
	private Verdict judgeAge(MemberUri sender, long ageNanos, long marginNanos) {
		long now = this.scheduler.nanoTime();
		Rumor known = this.table.get(sender);
		Gone.Absence absence = (known != null && known.status() != MemberStatus.LEFT)
				? this.table.gone().lastAbsence(sender) : null;
		long unmissed = UNMISSED_PERIODS * this.options.get().protocolPeriod().toNanos();
		if (absence == null || now - absence.untilNanos() > ageNanos || absence.nanos() <= marginNanos - unmissed) {
			return Verdict.FRESH;
		}
		Challenge last = this.challenges.get(sender);
		if (last == null || last.behindNanos == null || absence.untilNanos() - last.nanos > this.clock.unnoticed()) {
			return Verdict.UNPROVEN;
		}
		return (last.behindNanos <= marginNanos) ? Verdict.FRESH : Verdict.STALE;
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
	 * @param behindNanos the minimum lag of the member's clock, or {@code null} while
	 * there is no answer
	 * @param isRepetition whether the previous challenge was unanswered
	 */
	private record Challenge(long nanos, @Nullable Long behindNanos, boolean isRepetition) {

	}

}
