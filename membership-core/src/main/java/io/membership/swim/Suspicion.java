package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.message.Supplement;
import io.membership.support.Durations;

/**
 * Nobody dies unheard: a suspect has a time to refute (SWIM §4.2). The suspicion knows
 * who accuses it, what time follows from that, and says itself when it is over. A
 * refutation ends it; an answered probe only begins the time anew, because the member may
 * answer this node and still not hear that it is suspected.
 */
final class Suspicion {

	/** How many accusers besides the first one make a difference (Lifeguard: K). */
	private static final int CONFIRMATIONS = 3;

	/** How much longer than the option the time is for a single accuser (memberlist). */
	private static final int LONGEST = 6;

	private final Scheduler scheduler;

	private final AddressResolver resolver;

	private final Supplier<MembershipOptions> options;

	private final MemberTable table;

	private final MemberUri suspect;

	private final Clock.Timer timer;

	private final Listener listener;

	/** Who probed the suspect in vain, as far as is known: as many as count. */
	private List<MemberUri> accusers = List.of();

	/** Those of them that found that nothing listens at its address. */
	private List<MemberUri> refused = List.of();

	/** Kept apart from the accusers, whose list may be full when this node accuses. */
	private boolean isAccusedBySelf;

	private FinalPing finalPing = FinalPing.NOT_SENT;

	private long begunNanos;

	/** From when the time to refute counts. */
	private long sinceNanos;

	Suspicion(Scheduler scheduler, AddressResolver resolver, Supplier<MembershipOptions> options, Clock clock,
			MemberTable table, MemberUri suspect, Listener listener) {
		this.scheduler = scheduler;
		this.resolver = resolver;
		this.options = options;
		this.table = table;
		this.suspect = suspect;
		this.timer = clock.deadline();
		this.listener = listener;
	}

	/** Begins, or begins anew with another incarnation. */
	void begin(Supplement accusation) {
		this.begunNanos = this.scheduler.nanoTime();
		this.sinceNanos = this.begunNanos;
		this.accusers = List.of();
		this.isAccusedBySelf = false;
		this.refused = List.of();
		this.finalPing = FinalPing.NOT_SENT;
		if (!confirm(accusation)) {
			setTimer();
		}
	}

	/**
	 * Adds accusers. When a refusal begins to count, little time is left, and all of it
	 * counts from now: a process that restarts refuses for a moment.
	 * @return whether anybody is among them who makes a difference
	 */
	boolean confirm(Supplement accusation) {
		int before = this.accusers.size() + this.refused.size();
		boolean wasRefused = isRefused();
		MemberUri self = this.table.selfUri();
		this.isAccusedBySelf |= accusation.accusers().contains(self) || accusation.refused().contains(self);
		this.refused = united(this.refused, accusation.refused(), Witnesses.REQUIRED);
		this.accusers = united(this.accusers, accusation.accusers(), CONFIRMATIONS + 1);
		this.accusers = united(this.accusers, this.refused, Integer.MAX_VALUE);
		if (this.accusers.size() + this.refused.size() == before) {
			return false;
		}
		if (isRefused() && !wasRefused) {
			this.sinceNanos = this.scheduler.nanoTime();
		}
		setTimer();
		this.listener.accused(this);
		return true;
	}

	/**
	 * Adds known members other than the suspect, up to a limit. A full list whose members
	 * all share one host still admits one from another host, because only that one is an
	 * independent witness.
	 */
	private List<MemberUri> united(List<MemberUri> present, List<MemberUri> offered, int limit) {
		List<MemberUri> all = present;
		for (MemberUri member : offered) {
			if (!all.contains(member) && !member.equals(this.suspect) && !this.table.isStranger(member)
					&& (all.size() < limit || isFirstOnAnotherHost(member, all))) {
				all = Stream.concat(all.stream(), Stream.of(member)).toList();
			}
		}
		return all;
	}

	private boolean isFirstOnAnotherHost(MemberUri member, List<MemberUri> others) {
		return this.table.witnesses().shareOneHost(others) && !this.resolver.isSameHost(member, others.get(0));
	}

	/** The suspect gave a sign of life, so somebody listens there. */
	void renew() {
		this.finalPing = FinalPing.NOT_SENT;
		this.sinceNanos = this.scheduler.nanoTime();
		this.refused = List.of();
	}

	/** Adds the length of a pause, but no more than all the time that it had. */
	void extend(Duration pause) {
		this.sinceNanos += Durations.shorter(pause, timeout()).toNanos();
	}

	void end() {
		this.timer.cancel();
	}

	/**
	 * The reference judges when a period begins. Where accusers shorten the time, it is
	 * judged exactly: a node in bad health has periods of seconds.
	 */
	void setTimer() {
		Duration untilFinalPing = untilFinalPing();
		if (!untilFinalPing.isZero()) {
			this.finalPing = FinalPing.NOT_SENT;
		}
		if (uses(MembershipExtension.DYNAMIC_SUSPICION) || uses(MembershipExtension.REFUSAL_PROBE)) {
			this.timer.in((this.finalPing == FinalPing.NOT_SENT) ? untilFinalPing : remaining(), this::judge);
		}
		else {
			this.timer.cancel();
		}
	}

	/** The final ping is sent early, so that waiting for its answer delays no death. */
	private Duration untilFinalPing() {
		return Durations.longer(remaining().minus(this.options.get().ackTimeout()), Duration.ZERO);
	}

	/** A sign of life or a pause may have given the suspect more time meanwhile. */
	private void judge() {
		if (isOver()) {
			expire();
			return;
		}
		if (untilFinalPing().isZero()) {
			sendFinalPing();
		}
		setTimer();
	}

	/** Declares the suspect dead, as soon as it has missed this node's final ping. */
	void expire() {
		if (isFinalPingUnanswered() || this.table.isReference()) {
			this.listener.unrefuted(this.suspect);
		}
		else {
			sendFinalPing();
		}
	}

	private void sendFinalPing() {
		if (this.finalPing == FinalPing.NOT_SENT) {
			this.finalPing = FinalPing.SENT;
			this.listener.expiring(this.suspect);
		}
	}

	void finalPingUnanswered() {
		if (this.finalPing == FinalPing.SENT) {
			this.finalPing = FinalPing.UNANSWERED;
			if (isOver()) {
				expire();
			}
		}
	}

	boolean isFinalPingUnanswered() {
		return this.finalPing == FinalPing.UNANSWERED;
	}

	boolean isOver() {
		return remaining().isZero();
	}

	Duration remaining() {
		return Durations.longer(timeout().minusNanos(this.scheduler.nanoTime() - this.sinceNanos), Duration.ZERO);
	}

	/**
	 * Returns the time to refute: hardly any when nothing listens there, and more when
	 * few accuse although enough others live. Those need not be able to confirm: who is
	 * not, declares the suspect dead after its own timeout, and that is believed here
	 * too.
	 */
	Duration timeout() {
		MembershipOptions current = this.options.get();
		double scale = current.suspicionScaling() ? Math.max(1, Math.log10(this.table.size())) : 1;
		Duration usual = Duration.ofNanos(Math.round(current.suspectTimeout().toNanos() * scale));
		if (uses(MembershipExtension.REFUSAL_PROBE) && isRefused()) {
			return Durations.shorter(current.refusedTimeout(), usual);
		}
		boolean isDynamic = uses(MembershipExtension.DYNAMIC_SUSPICION) && this.table.alive() > CONFIRMATIONS;
		return isDynamic ? timeout(confirmations(), usual, usual.multipliedBy(LONGEST)) : usual;
	}

	/**
	 * Returns the longest time if one member accuses, which may itself be the slow one,
	 * and less with each that confirms it (Lifeguard §IV.B).
	 */
	static Duration timeout(int confirmations, Duration shortest, Duration longest) {
		double certainty = Math.min(Math.log(confirmations + 1.0) / Math.log(CONFIRMATIONS + 1.0), 1);
		long saved = Math.round(longest.minus(shortest).toNanos() * certainty);
		return Durations.longer(longest.minusNanos(saved), shortest);
	}

	int confirmations() {
		return Math.min(Math.max(this.accusers.size() - 1, 0), CONFIRMATIONS);
	}

	/**
	 * Returns whether the refusals show that the suspect's port is closed. One refusal
	 * and a second witness that got no answer suffice, because a host sends few refusals.
	 */
	boolean isRefused() {
		return !this.refused.isEmpty() && this.listener.mayShortenSuspicion(this.suspect)
				&& this.table.witnesses().areConclusive(this.suspect, this.accusers, this.refused);
	}

	Duration age() {
		return Duration.ofNanos(this.scheduler.nanoTime() - this.begunNanos);
	}

	/** Returns the time from which the suspect's timeout counts. */
	long sinceNanos() {
		return this.sinceNanos;
	}

	MemberUri suspect() {
		return this.suspect;
	}

	List<MemberUri> accusers() {
		return this.accusers;
	}

	/** Returns whether this node has failed to reach the suspect too. */
	boolean isAccusedBySelf() {
		return this.isAccusedBySelf;
	}

	List<MemberUri> refused() {
		return this.refused;
	}

	private boolean uses(MembershipExtension extension) {
		return this.options.get().uses(extension);
	}

	/** Connects a suspicion to the failure detector. */
	interface Listener {

		/** More members have confirmed the suspicion. */
		void accused(Suspicion suspicion);

		/** Returns whether refusals may shorten a member's suspicion on this node. */
		boolean mayShortenSuspicion(MemberUri suspect);

		/** The suspicion is about to expire, so the suspect needs its final ping. */
		void expiring(MemberUri suspect);

		/** The suspicion has expired without a refutation. */
		void unrefuted(MemberUri suspect);

	}

	/** The state of the ping that precedes the expiry, see {@code FinalPings}. */
	private enum FinalPing {

		NOT_SENT, SENT, UNANSWERED

	}

}
