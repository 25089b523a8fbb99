package io.membership.faults;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import org.junit.jupiter.api.Test;

/**
 * Tests a host that temporarily loses its network link.
 */
@RequiresNetworkNamespaces
class LinkFaults {

	@Test
	void aNodeWhoseInterfaceIsDownIsDeadUntilItIsUpAgain() throws Exception {
		try (NamespaceCluster nodes = new NamespaceCluster()) {
			nodes.start(4);
			loseLink(nodes, "interface", () -> nodes.host(2).ip("link", "set", "eth0", "down"),
					() -> nodes.host(2).ip("link", "set", "eth0", "up"));
		}
	}

	@Test
	void aNodeWhoseCableIsPulledIsDeadUntilItIsPluggedIn() throws Exception {
		try (NamespaceCluster nodes = new NamespaceCluster()) {
			nodes.start(4);
			loseLink(nodes, "cable", () -> nodes.network().setPort("h2", "down"),
					() -> nodes.network().setPort("h2", "up"));
		}
	}

	private static void loseLink(NamespaceCluster nodes, String description, Step down, Step up) throws Exception {
		MemberUri victim = nodes.cluster().members().get(1);
		Stopwatch sinceDown = new Stopwatch();
		down.run();
		nodes.awaitStatus(victim, MemberStatus.DEAD);
		sinceDown.print(description + " down, dead for all others");
		Stopwatch sinceUp = new Stopwatch();
		up.run();
		nodes.cluster().awaitConvergence();
		sinceUp.print(description + " up, all see all alive");
	}

	/** An action that takes a link down or brings it up. */
	private interface Step {

		void run() throws Exception;

	}

}
