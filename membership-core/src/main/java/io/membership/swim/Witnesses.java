package io.membership.swim;

import java.util.List;
import java.util.stream.Stream;

import io.membership.MemberUri;
import io.membership.message.Message.Ability;
import io.membership.message.Rumor;

/**
 * Decides whether the members that failed to reach a target are independent witnesses of
 * a closed port.
 * <p>
 * A refusal is an ICMP "port unreachable". Java cannot see which host sent it, so a
 * firewall that rejects packets looks like the target's host. Members of one host share
 * their firewall and their routes, and therefore count as one witness.
 */
final class Witnesses {

	/** The minimum number of members that must have failed to reach the target. */
	static final int REQUIRED = 2;

	private final AddressResolver resolver;

	private final MemberTable table;

	Witnesses(AddressResolver resolver, MemberTable table) {
		this.resolver = resolver;
		this.table = table;
	}

	/**
	 * Returns whether at least two known members failed to reach the target, at least one
	 * of them received a refusal, and they run on different hosts. Witnesses on a single
	 * host suffice in two cases: they share the target's host, so no network lies in
	 * between; or the cluster has no third host.
	 * @param accusers the members that got no response
	 * @param refused the members that received a refusal
	 */
	boolean areConclusive(MemberUri target, List<MemberUri> accusers, List<MemberUri> refused) {
		if (refused.isEmpty() || refused.stream().noneMatch((member) -> mayTestify(member, target))) {
			return false;
		}
		List<MemberUri> all = Stream.concat(refused.stream(), accusers.stream())
			.filter((member) -> mayTestify(member, target))
			.distinct()
			.toList();
		if (all.size() < REQUIRED) {
			return false;
		}
		MemberUri first = all.get(0);
		return !shareOneHost(all) || this.resolver.isSameHost(first, target)
				|| this.table.all().noneMatch((other) -> isOnThirdHost(other, first, target));
	}

	private boolean mayTestify(MemberUri member, MemberUri target) {
		return !member.equals(target) && !this.table.isStranger(member);
	}

	/** Returns whether all the members run on the same host. */
	boolean shareOneHost(List<MemberUri> members) {
		return members.stream().allMatch((member) -> this.resolver.isSameHost(member, members.get(0)));
	}

	/**
	 * Returns whether a member can report on the target, and runs neither on the
	 * witness's host nor on the target's. A suspect counts, because a witness with a
	 * faulty network suspects all other hosts.
	 */
	boolean isOnThirdHost(Rumor member, MemberUri witness, MemberUri target) {
		return !member.isGone() && !this.resolver.isSameHost(member.uri(), witness)
				&& !this.resolver.isSameHost(member.uri(), target)
				&& Ability.NEGATIVE_ACKS.isIn(this.table.abilities(member.uri()));
	}

	/**
	 * Returns two of the witnesses, from different hosts if possible. A DEAD rumor names
	 * only two, so that many such rumors fit into one packet.
	 */
	List<MemberUri> pairOf(List<MemberUri> witnesses) {
		MemberUri first = witnesses.get(0);
		return List.of(first,
				witnesses.stream()
					.filter((other) -> !this.resolver.isSameHost(other, first))
					.findFirst()
					.orElse(witnesses.get(1)));
	}

}
