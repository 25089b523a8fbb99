package io.membership.test;

import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.Membership;
import org.jspecify.annotations.Nullable;

/**
 * Whether nodes see each other as they are: each that runs sees all others that run
 * alive, with their payload and their highest incarnation, and takes nobody else for
 * alive or suspect. To wait for it, hand it to {@link VirtualNetwork#runUntil}; nodes on
 * real sockets can be asked as well. Its text says who was wrong about whom the last
 * time. Not thread-safe.
 */
public final class Agreement implements BooleanSupplier {

	private final Collection<Membership> nodes;

	/** Who leaves members out, so that others do not compare views with it. */
	private final Predicate<Membership> isSelective;

	/** Whose payloads may stay old: its own for others, and theirs for it. */
	private final Set<MemberUri> inexact = new HashSet<>();

	private @Nullable Membership lastWrong;

	private String difference = "not asked yet";

	/**
	 * Creates the agreement of some nodes.
	 * @param isSelective who may miss members, and know an earlier incarnation that says
	 * the same: nobody would find out
	 */
	Agreement(Collection<Membership> nodes, Predicate<Membership> isSelective) {
		this.nodes = nodes;
		this.isSelective = isSelective;
	}

	/**
	 * Returns the agreement of some nodes.
	 * @param nodes the nodes; those that do not run when it is asked are nobody
	 * @return something to ask again and again
	 */
	public static Agreement of(Membership... nodes) {
		return new Agreement(List.of(nodes), (node) -> false);
	}

	/**
	 * Asks no more of nodes without extensions than the reference gives: whoever first
	 * hears of an incarnation without its payload keeps the old one, and tells others so.
	 */
	Agreement asFarAsTheReferenceCan() {
		this.nodes.stream()
			.filter((node) -> node.options().extensions().isEmpty())
			.forEach((node) -> this.inexact.add(node.myself().uri()));
		return this;
	}

	/**
	 * Tells whether the nodes agree now.
	 * @return whether each of them is right about all
	 */
	@Override
	public boolean getAsBoolean() {
		Map<MemberUri, Member> truth = new LinkedHashMap<>();
		List<Membership> running = this.nodes.stream().filter((node) -> node.state().running()).toList();
		running.forEach((node) -> truth.put(node.myself().uri(), node.myself()));
		// Who was wrong probably still is, so that most answers cost little
		Membership first = this.lastWrong;
		if (first != null && running.contains(first) && isWrong(first, truth)) {
			return false;
		}
		for (Membership node : running) {
			if (isWrong(node, truth)) {
				this.lastWrong = node;
				return false;
			}
		}
		this.lastWrong = null;
		this.difference = "all agree";
		return true;
	}

	private boolean isWrong(Membership node, Map<MemberUri, Member> truth) {
		Map<MemberUri, Member> view = node.members();
		boolean selective = this.isSelective.test(node);
		for (Member member : truth.values()) {
			Member seen = view.get(member.uri());
			String wrong = (seen != null) ? difference(node, seen, member, selective) : selective ? null : "misses";
			if (wrong != null) {
				return isWrong(node, wrong, member.uri());
			}
		}
		for (Member seen : view.values()) {
			boolean isThere = seen.status() == MemberStatus.ALIVE || seen.status() == MemberStatus.SUSPECT;
			if (isThere && !truth.containsKey(seen.uri())) {
				return isWrong(node, "sees " + seen.status() + ", although it is gone,", seen.uri());
			}
		}
		return false;
	}

	private boolean isWrong(Membership node, String how, MemberUri whom) {
		this.difference = node.myself().uri() + " " + how + " " + whom;
		return true;
	}

	private @Nullable String difference(Membership node, Member seen, Member member, boolean selective) {
		if (seen.status() != MemberStatus.ALIVE) {
			return "sees " + seen.status();
		}
		if (seen.incarnation() != member.incarnation() && !selective) {
			return "knows incarnation " + seen.incarnation() + " instead of " + member.incarnation() + " of";
		}
		return (seen.payload().equals(member.payload()) || this.inexact.contains(member.uri())
				|| this.inexact.contains(node.myself().uri())) ? null : "knows another payload of";
	}

	@Override
	public String toString() {
		return this.difference;
	}

}
