package io.membership.test;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Stream;

import io.membership.MemberStatus;

/**
 * Each member keeps lifelines to four others and no more, and has no socket for them if
 * they are off. All know at once that a process was killed, and nobody suspects one whose
 * connections only break or are closed (docs/extensions.md).
 *
 * @param mesh the nodes
 */
record LifelinePromise(NodeMesh mesh) implements Promise {

	private static final int PARTNERS = 4;

	/** They take a second or two to form. */
	private static final Duration FORMING = Duration.ofSeconds(3);

	/** Until a dead end is noticed, and the longest pause after that is over. */
	private static final Duration MENDING = VirtualLifelines.KEEP_ALIVE.plusSeconds(70);

	static InetSocketAddress address(Node node) {
		return Objects.requireNonNull(node.membership().state().boundAddress());
	}

	@Override
	public void glance() {
		for (Node node : this.mesh.living()) {
			if (lines().sockets(address(node)) > (hasLifelines(node) ? PARTNERS : 0)) {
				throw this.mesh.failure("Lifelines: too many at " + node);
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
			// Its successor is watched as well
			closeConnections(kill(node));
		}
	}

	private void awaitLines() {
		Duration limit = this.mesh.network().elapsed().plus(MENDING);
		for (Node node : this.mesh.living()) {
			while (lines().partners(address(node)).size() < Math.min(PARTNERS, this.mesh.living().size() - 1)) {
				if (this.mesh.network().elapsed().compareTo(limit) > 0) {
					throw this.mesh.failure("Lifelines: too few at " + node);
				}
				this.mesh.run(FORMING);
			}
		}
	}

	/** Some know it at once, and then it is news like any other. */
	private Node kill(Node node) {
		awaitLines();
		boolean refuses = this.mesh.network().hasRefusalsLeft(node.host().address()) && !wasUdpBlocked();
		this.mesh.log("lifelines: " + node + " is killed");
		this.mesh.crash(node);
		// The final ping may take an ack timeout, and only a refusal spares the suspicion
		this.mesh.run(refuses ? node.options().refusedTimeout().dividedBy(2).plus(node.options().ackTimeout())
				: node.options().suspectTimeout().plus(node.options().protocolPeriod().multipliedBy(2)));
		if (this.mesh.living().stream().noneMatch((other) -> knowsOfDeath(other, node))) {
			throw this.mesh.failure("Lifelines: nobody knows at once of the end of " + node);
		}
		this.mesh.run(node.options().protocolPeriod());
		for (Node other : this.mesh.living()) {
			if (!knowsOfDeath(other, node)) {
				throw this.mesh.failure("Lifelines: not all know of the end of " + node + ", such as " + other);
			}
		}
		Node successor = this.mesh.comeBack(node, node.address());
		this.mesh.recovery().awaitCalm(FORMING);
		return successor;
	}

	/** A death that is detected early may be forgotten before the wait for it ends. */
	private static boolean knowsOfDeath(Node observer, Node dead) {
		return observer.sees(dead, MemberStatus.DEAD) || observer.membership().member(dead.uri()).isEmpty();
	}

	/** Members ignore refusals until UDP has worked again for a while. */
	private boolean wasUdpBlocked() {
		return Stream
			.of(Trouble.Kind.BLOCKED_PAIRS, Trouble.Kind.BLOCKED_HALVES, Trouble.Kind.BLOCKED_ALL,
					Trouble.Kind.PROXY_UDP_DROPPED, Trouble.Kind.PROXY_UDP_REJECTED)
			.anyMatch(this.mesh::hasTrouble);
	}

	private void closeConnections(Node node) {
		awaitLines();
		this.mesh.log("lifelines: those of " + node + " break, and it switches them off");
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
			throw this.mesh.failure("Lifelines: their end is held against " + node);
		}
	}

}
