package io.membership.test;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Stream;

import io.membership.MemberStatus;

/**
 * Checks the guarantees of lifelines, the idle TCP connections for crash detection
 * (docs/extensions.md). Each member keeps lifelines to four other members, and has no
 * lifeline sockets if the feature is disabled. All members detect a killed process
 * quickly. No member is suspected merely because its lifelines break or close.
 *
 * @param mesh the cluster to check
 */
record LifelinePromise(NodeMesh mesh) implements Promise {

	private static final int PARTNERS = 4;

	/** The time allowed for opening lifelines, which takes one or two seconds. */
	private static final Duration FORMING = Duration.ofSeconds(3);

	/**
	 * The time for TCP keep-alive to detect a dead peer, plus the maximum reconnect
	 * backoff.
	 */
	private static final Duration MENDING = VirtualLifelines.KEEP_ALIVE.plusSeconds(70);

	static InetSocketAddress address(Node node) {
		return Objects.requireNonNull(node.membership().state().boundAddress());
	}

	@Override
	public void glance() {
		for (Node node : this.mesh.living()) {
			if (lines().sockets(address(node)) > (hasLifelines(node) ? PARTNERS : 0)) {
				throw this.mesh.failure("Lifelines: too many lifelines at " + node);
			}
		}
	}

	private VirtualLifelines lines() {
		return this.mesh.network().lifelines();
	}

	private static boolean hasLifelines(Node node) {
		return node.options().lifelines() && !node.options().extensions().isEmpty();
	}

	@Override
	public void examine(SplittableRandom random) {
		List<Node> living = this.mesh.living();
		if (this.mesh.isOrdinary() && living.size() > 2 && living.stream().allMatch(LifelinePromise::hasLifelines)) {
			Node node = kill(this.mesh.any(random));
			// Kill the restarted process too, to check that it has lifelines again
			closeConnections(kill(node));
		}
	}

	private void awaitLines() {
		Duration limit = this.mesh.network().elapsed().plus(MENDING);
		for (Node node : this.mesh.living()) {
			while (lines().partners(address(node)).size() < Math.min(PARTNERS, this.mesh.living().size() - 1)) {
				if (this.mesh.network().elapsed().compareTo(limit) > 0) {
					throw this.mesh.failure("Lifelines: too few lifelines at " + node);
				}
				this.mesh.run(FORMING);
			}
		}
	}

	/**
	 * Kills and restarts a node. Its lifeline partners must detect the crash immediately,
	 * and gossip must then inform all other members within one period.
	 */
	private Node kill(Node node) {
		awaitLines();
		boolean refuses = this.mesh.network().hasRefusalsLeft(node.host().address()) && !wasUdpBlocked();
		this.mesh.log("lifelines: " + node + " is killed");
		this.mesh.crash(node);
		// The verification ping can take an ack timeout, and only a refusal skips the
		// suspicion
		this.mesh.run(refuses ? node.options().refusedTimeout().dividedBy(2).plus(node.options().ackTimeout())
				: node.options().suspectTimeout().plus(node.options().protocolPeriod().multipliedBy(2)));
		if (this.mesh.living().stream().noneMatch((other) -> knowsOfDeath(other, node))) {
			throw this.mesh.failure("Lifelines: no member immediately detected the crash of " + node);
		}
		this.mesh.run(node.options().protocolPeriod());
		for (Node other : this.mesh.living()) {
			if (!knowsOfDeath(other, node)) {
				throw this.mesh.failure("Lifelines: the crash of " + node + " was not detected by " + other);
			}
		}
		Node successor = this.mesh.comeBack(node, node.address());
		this.mesh.recovery().awaitCalm(FORMING);
		return successor;
	}

	/**
	 * Returns whether the observer has detected the crash. A removed member counts too,
	 * because it may be reaped before the wait ends.
	 */
	private static boolean knowsOfDeath(Node observer, Node dead) {
		return observer.sees(dead, MemberStatus.DEAD) || observer.membership().member(dead.uri()).isEmpty();
	}

	/**
	 * Returns whether the scenario blocks UDP. Members then ignore refusals until UDP has
	 * worked again for a while.
	 */
	private boolean wasUdpBlocked() {
		return Stream
			.of(Trouble.Kind.BLOCKED_PAIRS, Trouble.Kind.BLOCKED_HALVES, Trouble.Kind.BLOCKED_ALL,
					Trouble.Kind.PROXY_UDP_DROPPED, Trouble.Kind.PROXY_UDP_REJECTED)
			.anyMatch(this.mesh::hasTrouble);
	}

	private void closeConnections(Node node) {
		awaitLines();
		this.mesh.log("lifelines: the lifelines of " + node + " are reset and then disabled");
		lines().sever(address(node));
		assertUnharmed(node);
		node.membership().updateOptions((options) -> options.lifelines(false));
		assertUnharmed(node);
		node.membership().updateOptions((options) -> options.lifelines(true));
		this.mesh.recovery().awaitCalm(FORMING);
	}

	private void assertUnharmed(Node node) {
		long incarnation = node.membership().myself().incarnation();
		this.mesh.run(FORMING);
		if (node.membership().myself().incarnation() != incarnation) {
			throw this.mesh.failure("Lifelines: closed lifelines caused a suspicion of " + node);
		}
	}

}
