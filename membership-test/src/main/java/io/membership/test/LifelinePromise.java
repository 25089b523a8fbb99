package io.membership.test;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;

import io.membership.MemberStatus;

/**
 * Each member keeps lifelines to two others and no more, and has no open port without
 * them. All know at once that a process was killed, and nobody suspects one that only
 * closes its connections (docs/extensions.md).
 *
 * @param mesh the nodes
 */
record LifelinePromise(NodeMesh mesh) implements Promise {

	private static final int WATCHED = 2;

	/**
	 * They take a second or two to form, and a host takes six until it refuses as often
	 * as before.
	 */
	private static final Duration FORMING = Duration.ofSeconds(6);

	/** One that could not be opened is tried again after that. */
	private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);

	@Override
	public void glance() {
		for (Node node : this.mesh.living()) {
			VirtualPort port = this.mesh.network()
				.port(Objects.requireNonNull(node.membership().state().boundAddress()));
			VirtualLifelines lifelines = (port != null) ? port.lifelines() : null;
			if (hasLifelines(node) != (lifelines != null)) {
				throw this.mesh.failure("Lifelines: the port is not as the options say at " + node);
			}
			if (lifelines != null && lifelines.count() > WATCHED) {
				throw this.mesh.failure("Lifelines: too many at " + node);
			}
		}
	}

	private static boolean hasLifelines(Node node) {
		return node.options().lifelines() && !node.options().extensions().isEmpty();
	}

	@Override
	public void examine(SplittableRandom random) {
		List<Node> living = this.mesh.living();
		if (this.mesh.isOrdinary() && living.size() > WATCHED
				&& living.stream().allMatch(LifelinePromise::hasLifelines)) {
			this.mesh.run(this.mesh.hasTrouble(Trouble.Kind.CUT) ? LONGEST_PAUSE : Duration.ZERO);
			Node node = kill(this.mesh.any(random));
			// Its successor is watched as well
			closeConnections(kill(node));
		}
	}

	/** Two know it before a suspect could refute, and then it is news like any other. */
	private Node kill(Node node) {
		if (!this.mesh.network().hasRefusalsLeft(node.host().address())) {
			return node;
		}
		this.mesh.log("lifelines: " + node + " is killed");
		this.mesh.crash(node);
		this.mesh.run(node.options().refusedTimeout().dividedBy(2));
		if (this.mesh.living().stream().noneMatch((other) -> other.sees(node, MemberStatus.DEAD))) {
			throw this.mesh.failure("Lifelines: nobody knows at once of the end of " + node);
		}
		this.mesh.run(node.options().protocolPeriod());
		for (Node other : this.mesh.living()) {
			if (!other.sees(node, MemberStatus.DEAD)) {
				throw this.mesh.failure("Lifelines: not all know of the end of " + node + ", such as " + other);
			}
		}
		Node successor = this.mesh.comeBack(node, node.address());
		this.mesh.recovery().awaitCalm(FORMING);
		return successor;
	}

	private void closeConnections(Node node) {
		this.mesh.log("lifelines: " + node + " switches them off");
		node.membership().updateOptions((options) -> options.lifelines(false));
		long incarnation = node.membership().myself().incarnation();
		this.mesh.run(FORMING);
		if (node.membership().myself().incarnation() != incarnation) {
			throw this.mesh.failure("Lifelines: closing them is held against " + node);
		}
		node.membership().updateOptions((options) -> options.lifelines(true));
		this.mesh.recovery().awaitCalm(FORMING);
	}

}
