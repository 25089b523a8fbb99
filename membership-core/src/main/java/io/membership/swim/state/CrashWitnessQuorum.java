package io.membership.swim.state;

import java.util.List;
import java.util.stream.Stream;

import io.membership.MemberUri;
import io.membership.message.Message.Capability;
import io.membership.message.Rumor;

/**
 * Decides whether the members that failed to reach a target are independent witnesses of
 * a closed port.
 * <p>
 * A refusal is an ICMP "port unreachable". Java cannot see which host sent it, so a
 * firewall that rejects packets looks like the target's host. Members of one host share
 * their firewall and their routes, and therefore count as one witness.
 */
public final class CrashWitnessQuorum {

	/** The minimum number of members that must have failed to reach the target. */
	static final int REQUIRED = 2;

	private final AddressResolver resolver;

	private final MemberTable table;

	CrashWitnessQuorum(AddressResolver resolver, MemberTable table) {
		this.resolver = resolver;
		this.table = table;
	}

	/**
	 * Returns whether at least two known members failed to reach the target, at least one
	 * of them received a refusal, and they run on different hosts. Witnesses on a single
	 * host suffice in two cases: they share the target's host, so no network lies in
	 * between; or the cluster has no third host.
	 * @param suspectingMembers the members that got no response
	 * @param refused the members that received a refusal
	 */
	public boolean areConclusive(MemberUri target, List<MemberUri> suspectingMembers, List<MemberUri> refused) {
		if (refused.isEmpty() || refused.stream().noneMatch((member) -> isEligibleWitness(member, target))) {
			return false;
		}
		List<MemberUri> all = Stream.concat(refused.stream(), suspectingMembers.stream())
			.filter((member) -> isEligibleWitness(member, target))
			.distinct()
			.toList();
		if (all.size() < REQUIRED) {
			return false;
		}
		MemberUri first = all.get(0);
		return !shareOneHost(all) || this.resolver.isSameHost(first, target)
				|| this.table.all().noneMatch((other) -> isOnThirdHost(other, first, target));
	}

	private boolean isEligibleWitness(MemberUri member, MemberUri target) {
		return !member.equals(target) && !this.table.isUnknown(member);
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
	public boolean isOnThirdHost(Rumor member, MemberUri witness, MemberUri target) {
		return !member.isGone() && !this.resolver.isSameHost(member.uri(), witness)
				&& !this.resolver.isSameHost(member.uri(), target)
				&& Capability.NEGATIVE_ACKS.isIn(this.table.capabilities(member.uri()));
	}

	/**
	 * Returns two of the witnesses, from different hosts if possible. A DEAD rumor names
	 * only two, so that many such rumors fit into one packet.
	 */
	public List<MemberUri> pairOf(List<MemberUri> witnesses) {
		MemberUri first = witnesses.get(0);
		return List.of(first,
				witnesses.stream()
					.filter((other) -> !this.resolver.isSameHost(other, first))
					.findFirst()
					.orElse(witnesses.get(1)));
	}

}
