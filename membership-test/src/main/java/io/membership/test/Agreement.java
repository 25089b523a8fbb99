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
 * A condition that is true when a group of nodes has converged. Every running node must
 * see all other running nodes as alive, with their current payload and incarnation, and
 * must not see any other member as alive or suspect.
 * <p>
 * Pass the condition to {@link VirtualNetwork#runUntil} to wait for convergence. It also
 * works for nodes on real sockets. {@link #toString()} describes the mismatch that the
 * last check found. <pre class="code">
 * Agreement agreement = Agreement.of(a, b, c);
 * boolean converged = network.runUntil(agreement, Duration.ofSeconds(30));
 * assertThat(converged).as("%s", agreement).isTrue();
 * </pre>
 * <p>
 * This class is not thread-safe.
 */
public final class Agreement implements BooleanSupplier {

	private final Collection<Membership> nodes;

	/**
	 * Selects the nodes whose member list is incomplete by design. Anti-entropy skips
	 * these nodes.
	 */
	private final Predicate<Membership> isSelective;

	/**
	 * The nodes that may hold stale payloads, and whose own payload may be stale at other
	 * nodes.
	 */
	private final Set<MemberUri> inexact = new HashSet<>();

	private @Nullable Membership lastWrong;

	private String difference = "not checked yet";

	/**
	 * Creates the condition for the given nodes.
	 * @param isSelective selects the nodes that may lack members or hold an older
	 * incarnation with the same content, because anti-entropy does not repair their
	 * member lists
	 */
	Agreement(Collection<Membership> nodes, Predicate<Membership> isSelective) {
		this.nodes = nodes;
		this.isSelective = isSelective;
	}

	/**
	 * Creates the condition for the given nodes.
	 * @param nodes the nodes; a node that is not running at the time of a check counts as
	 * gone
	 * @return a condition that can be checked repeatedly
	 */
	public static Agreement of(Membership... nodes) {
		return new Agreement(List.of(nodes), (node) -> false);
	}

	/**
	 * Tolerates stale payloads at and about nodes without extensions. As in Tarantool, a
	 * node that first receives an incarnation without its payload keeps the old payload
	 * and gossips it.
	 */
	Agreement asFarAsTheReferenceCan() {
		this.nodes.stream()
			.filter((node) -> node.options().extensions().isEmpty())
			.forEach((node) -> this.inexact.add(node.myself().uri()));
		return this;
	}

	/**
	 * Checks whether the nodes have converged.
	 * @return whether the member list of every running node is correct
	 */
	@Override
	public boolean getAsBoolean() {
		Map<MemberUri, Member> truth = new LinkedHashMap<>();
		List<Membership> running = this.nodes.stream().filter((node) -> node.state().running()).toList();
		running.forEach((node) -> truth.put(node.myself().uri(), node.myself()));
		// Check the node that disagreed last time first, because it probably still
		// disagrees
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
		this.difference = "all nodes agree";
		return true;
	}

	private boolean isWrong(Membership node, Map<MemberUri, Member> truth) {
		Map<MemberUri, Member> view = node.members();
		boolean selective = this.isSelective.test(node);
		for (Member member : truth.values()) {
			Member seen = view.get(member.uri());
			String wrong = (seen != null) ? difference(node, seen, member, selective)
					: selective ? null : "does not know";
			if (wrong != null) {
				return isWrong(node, wrong, member.uri());
			}
		}
		for (Member seen : view.values()) {
			boolean isThere = seen.status() == MemberStatus.ALIVE || seen.status() == MemberStatus.SUSPECT;
			if (isThere && !truth.containsKey(seen.uri())) {
				return isWrong(node, "still has status " + seen.status() + " for the stopped member", seen.uri());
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
			return "has status " + seen.status() + " for";
		}
		if (seen.incarnation() != member.incarnation() && !selective) {
			return "has incarnation " + seen.incarnation() + " instead of " + member.incarnation() + " for";
		}
		return (seen.payload().equals(member.payload()) || this.inexact.contains(member.uri())
				|| this.inexact.contains(node.myself().uri())) ? null : "has a stale payload for";
	}

	@Override
	public String toString() {
		return this.difference;
	}

}
