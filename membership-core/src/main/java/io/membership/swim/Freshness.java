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
 * What a process takes in was said to this process, and lately. An old rumor loses
 * against a later incarnation, but what is news by itself needs a proof: its sender said
 * it after it answered something that this process asked. Authentic datagrams are
 * numbered, which tells what came after what; OSCORE recovers its replay window in the
 * same way (RFC 8613 §B.1.2).
 * <p>
 * The answer to any of the {@link Probes} will do. Where there was none, this node sends
 * a challenge: a PING with a token, which members of all versions echo. That is no probe:
 * silence means nothing, and the answer may take longer than the ack timeout.
 */
public final class Freshness {

	/** The keys of the token in the data of a PING: which process asks, and when. */
	private static final String BOOT = "b";

	private static final String UPTIME = "u";

	/** How long after a question the answer proves something. */
	private static final long VALID = TimeUnit.SECONDS.toNanos(30);

	/** For how many protocol periods a member may stand still before it is dead. */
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

	/** The last one to each of those who were challenged last. */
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

	/** Returns how long a datagram may have been on its way, by the last probe. */
	public long way() {
		return this.roundTripNanos.getAsLong();
	}

	/**
	 * What a PING says of its source may be of an earlier process, which the answer puts
	 * right. And who joins is heard from its first word on, even if that is its last.
	 */
	void challengeUnprovenSource(ProbeData ping) {
		MemberUri source = ping.source();
		if (!this.transport.format().isSaidSince(this.begunNanos) && this.abilities.ownAbilities() != 0
				&& this.table.isSelf(ping.target()) && !ping.extra().containsKey(BOOT) && source != null
				&& !this.table.isSelf(source) && this.table.get(source) != null) {
			challenge(source);
		}
	}

	/** Takes the proof in the data of an ACK, if any; returns whether it was awaited. */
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

	/** Asks a member for a proof, unless that has just been done. */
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

	/** Returns how soon somebody is asked the same again. */
	public Duration patience() {
		return Durations.longer(this.options.get().ackTimeout().dividedBy(4), Duration.ofMillis(10));
	}

	/** Whether a member has yet to answer a challenge. */
	public boolean isAwaited(MemberUri member) {
		Challenge last = this.challenges.get(member);
		return last != null && last.behindNanos == null;
	}

	/** Returns whether a member answered its last challenge without a repetition. */
	public boolean answeredAtOnce(MemberUri member) {
		Challenge last = this.challenges.get(member);
		return last != null && last.behindNanos != null && !last.isRepetition;
	}

	/**
	 * Judges what the message that is being taken in tells of, and challenges its sender
	 * if that is needed to know.
	 * @param ageNanos how long ago it happened, according to the sender
	 * @param marginNanos by how much it may be older without being older than this
	 * process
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
	 * A virtual machine that its host stopped sees that by none of its clocks, and tells
	 * of old things as new. Others see it: the member was away, and its clock is behind.
	 * Either alone is harmless, so the shorter of the two times counts.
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

	/** Whether something was said to this process. */
	public enum Verdict {

		FRESH,

		/** Ask for it again when the sender has answered. */
		UNPROVEN,

		STALE

	}

	/**
	 * A challenge.
	 *
	 * @param nanos when it was answered, or else sent
	 * @param behindNanos how far the member's clock is behind at least, once it answered
	 * @param isRepetition whether the challenge before it was unanswered
	 */
	private record Challenge(long nanos, @Nullable Long behindNanos, boolean isRepetition) {

	}

}
