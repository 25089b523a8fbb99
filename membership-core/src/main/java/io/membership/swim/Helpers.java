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
 * The indirect phase of one probe: records the members that were asked to probe the
 * target, and their NACKs and refusals (SWIM §4.1, Lifeguard §IV.A). A refusal is an ICMP
 * port unreachable from the target's host. A NACK also shows that this node can still
 * receive packets.
 */
final class Helpers {

	/** The indirect probers, each mapped to whether it supports NACKs. */
	private final Map<MemberUri, Boolean> asked = new HashMap<>();

	private final List<MemberUri> deaf = new ArrayList<>();

	private final List<MemberUri> refusalWitnesses = new ArrayList<>();

	private long askedNanos;

	/**
	 * Records that a member was asked to probe the target.
	 * @param capable whether the member supports NACKs
	 */
	void ask(MemberUri helper, boolean capable, long nowNanos) {
		this.asked.put(helper, capable);
		this.askedNanos = nowNanos;
	}

	/** Returns whether the last indirect prober was asked within the given time. */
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
	 * Records a NACK from an indirect prober.
	 * @param wasRefused whether the indirect prober found the target's port closed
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

	/** Records that an indirect prober or this node found the target's port closed. */
	void refused(MemberUri witness) {
		if (!this.refusalWitnesses.contains(witness)) {
			this.refusalWitnesses.add(witness);
		}
	}

	/** Returns whether every indirect prober has sent a NACK. */
	boolean allHearNothing() {
		return !this.asked.isEmpty() && this.deaf.size() == this.asked.size();
	}

	/** Returns whether independent witnesses each received a refusal. */
	boolean areRefusalsConclusive(MemberUri target, Witnesses witnesses) {
		return witnesses.areConclusive(target, List.of(), this.refusalWitnesses);
	}

	/** Returns whether any member found the target's port closed. */
	boolean isRefused() {
		return !this.refusalWitnesses.isEmpty();
	}

	/**
	 * Returns the suspecting members for a SUSPECT rumor: the prober, and every indirect
	 * prober that sent a NACK.
	 */
	Supplement accusation(MemberUri prober) {
		return Supplement.ofAccusers(Stream.concat(Stream.of(prober), this.deaf.stream()).toList(),
				List.copyOf(this.refusalWitnesses));
	}

	/**
	 * Returns the two witnesses for a DEAD rumor, or {@code null} if they do not prove a
	 * crash. The prober counts as a witness even without a refusal, because its lifeline
	 * (idle TCP connection) to the target broke.
	 */
	@Nullable Supplement proofOfCrash(MemberUri prober, MemberUri target, Witnesses witnesses) {
		if (areRefusalsConclusive(target, witnesses)) {
			return Supplement.ofAccusers(List.of(), witnesses.pairOf(this.refusalWitnesses));
		}
		return witnesses.areConclusive(target, List.of(prober), this.refusalWitnesses) ? Supplement
			.ofAccusers(List.of(prober, this.refusalWitnesses.get(0)), List.of(this.refusalWitnesses.get(0))) : null;
	}

	Evidence evidence() {
		return Evidence.ofProbe(isRefused() ? Cause.REFUSED : Cause.PROBE_FAILED, count(), this.deaf.size(), silent());
	}

	/** Returns the number of indirect probers that support NACKs but sent none. */
	private int silent() {
		return (int) this.asked.entrySet()
			.stream()
			.filter((helper) -> helper.getValue() && !this.deaf.contains(helper.getKey()))
			.count();
	}

	/**
	 * Returns whether the suspicion may be gossiped. That is the case after a NACK or a
	 * refusal, or if none of the indirect probers supports NACKs. Without any indirect
	 * prober the result is {@code false} unless this node was refused, since there is no
	 * member to gossip to either.
	 */
	boolean isConfirmed() {
		return !this.deaf.isEmpty() || !this.refusalWitnesses.isEmpty()
				|| (!this.asked.isEmpty() && !this.asked.containsValue(true));
	}

	/**
	 * Returns the local health penalty for a failed probe, which is the number of missed
	 * NACKs. If no NACK could be expected, or not yet, either side may be at fault. The
	 * penalty is then 1, or 0 if the target's port was found closed.
	 * @param patience the time after which a NACK counts as missed
	 */
	int blame(long nowNanos, Duration patience) {
		int silent = silent();
		boolean hadTime = nowNanos - this.askedNanos >= patience.toNanos();
		if (this.asked.containsValue(true) && (hadTime || silent == 0)) {
			return silent;
		}
		return this.refusalWitnesses.isEmpty() ? 1 : 0;
	}

}
