package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberUri;
import io.membership.message.Supplement;
import org.jspecify.annotations.Nullable;

/**
 * Who was asked to probe a silent member as well, and what they said (SWIM §4.1,
 * Lifeguard §IV.A). Those who can say that they hear nothing either show by that whether
 * this node hears at all.
 */
final class Helpers {

	/** Whether each one, by its URI, can say that it hears nothing. */
	private final Map<MemberUri, Boolean> asked = new HashMap<>();

	private final List<MemberUri> deaf = new ArrayList<>();

	private final List<MemberUri> refused = new ArrayList<>();

	private long askedNanos;

	/**
	 * Somebody was asked.
	 * @param capable whether it can say that it hears nothing
	 */
	void ask(MemberUri helper, boolean capable, long nowNanos) {
		this.asked.put(helper, capable);
		this.askedNanos = nowNanos;
	}

	/** Whether it is no longer ago than that. */
	boolean wereAskedWithin(Duration time, long nowNanos) {
		return nowNanos - this.askedNanos <= time.toNanos();
	}

	boolean wasAsked(MemberUri member) {
		return this.asked.containsKey(member);
	}

	int count() {
		return this.asked.size();
	}

	/**
	 * Somebody says that it hears nothing from the target either.
	 * @param wasRefused whether it found that nothing listens at the target's address
	 */
	void nack(MemberUri helper, boolean wasRefused) {
		if (!this.asked.containsKey(helper)) {
			return;
		}
		if (!this.deaf.contains(helper)) {
			this.deaf.add(helper);
		}
		if (wasRefused) {
			refused(helper);
		}
	}

	/** Somebody, a helper or not, found that nothing listens at the target's address. */
	void refused(MemberUri witness) {
		if (!this.refused.contains(witness)) {
			this.refused.add(witness);
		}
	}

	/** Whether nobody who was asked is left that may still hear something. */
	boolean allHearNothing() {
		return !this.asked.isEmpty() && this.deaf.size() == this.asked.size();
	}

	/** Returns whether independent witnesses each received a refusal. */
	boolean areRefusalsConclusive(MemberUri target, Witnesses witnesses) {
		return witnesses.areConclusive(target, List.of(), this.refused);
	}

	/** Whether somebody found that nothing listens at the target's address. */
	boolean isRefused() {
		return !this.refused.isEmpty();
	}

	/**
	 * Returns what a SUSPECT rumor names. A helper that sent a NACK is an accuser too.
	 */
	Supplement accusation(MemberUri prober) {
		return Supplement.ofAccusers(Stream.concat(Stream.of(prober), this.deaf.stream()).toList(),
				List.copyOf(this.refused));
	}

	/**
	 * Returns the two witnesses that a DEAD rumor names, or {@code null} if they are not
	 * conclusive. The prober, whose lifeline broke, is a witness even without a refusal.
	 */
	@Nullable Supplement proofOfCrash(MemberUri prober, MemberUri target, Witnesses witnesses) {
		if (areRefusalsConclusive(target, witnesses)) {
			return Supplement.ofAccusers(List.of(), witnesses.pairOf(this.refused));
		}
		return witnesses.areConclusive(target, List.of(prober), this.refused)
				? Supplement.ofAccusers(List.of(prober, this.refused.get(0)), List.of(this.refused.get(0))) : null;
	}

	Evidence evidence() {
		return Evidence.ofProbe(isRefused() ? Cause.REFUSED : Cause.PROBE_FAILED, count(), this.deaf.size(), silent());
	}

	/** Returns how many could say that they hear nothing, and are silent themselves. */
	private int silent() {
		return (int) this.asked.entrySet()
			.stream()
			.filter((helper) -> helper.getValue() && !this.deaf.contains(helper.getKey()))
			.count();
	}

	/**
	 * Whether anybody else finds the target silent, or nobody was asked who could say so.
	 * Where there is nobody to ask, there is nobody to tell, either.
	 */
	boolean isConfirmed() {
		return !this.deaf.isEmpty() || !this.refused.isEmpty()
				|| (!this.asked.isEmpty() && !this.asked.containsValue(true));
	}

	/**
	 * Returns how much a failed probe says against this node: as much as there are
	 * helpers of which something should have been heard. Where there are none, or they
	 * had no time, this node may be to blame as well as the target; but not if somebody
	 * was refused.
	 * @param patience how long it takes a helper to say that it hears nothing, and more
	 */
	int blame(long nowNanos, Duration patience) {
		int silent = silent();
		boolean hadTime = nowNanos - this.askedNanos >= patience.toNanos();
		if (this.asked.containsValue(true) && (hadTime || silent == 0)) {
			return silent;
		}
		return this.refused.isEmpty() ? 1 : 0;
	}

}
