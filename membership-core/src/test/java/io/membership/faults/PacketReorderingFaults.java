package io.membership.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.process.JavaCommand;
import io.membership.process.StatusObservation;
import org.junit.jupiter.api.Test;

/**
 * Tests duplicated, delayed and reordered packets.
 */
@RequiresNetworkNamespaces
class PacketReorderingFaults {

	private static final int FIRST_PORT = 4001;

	private static final int NODES = 4;

	@Test
	void duplicatedDelayedAndReorderedPacketsCauseNoFalseDeath() throws Exception {
		try (NamespaceCluster nodes = new NamespaceCluster()) {
			List<Object> targets = new ArrayList<>();
			for (int i = 1; i <= NODES; i++) {
				targets.add(nodes.host(i).address());
			}
			NamespaceHost relay = nodes.host(NODES + 1);
			nodes.startHelper(relay,
					JavaCommand.of(UnreliableRelayProcess.class, 150, 50, FIRST_PORT).withArguments(targets.toArray()));
			Stopwatch watch = new Stopwatch();
			for (int i = 0; i < NODES; i++) {
				MemberUri uri = MemberUri.of(relay.address(), FIRST_PORT + i);
				nodes.start(nodes.host(i + 1), uri, nodes.command(uri, "bind=" + uri.port()));
			}
			nodes.cluster().awaitConvergence();
			watch.print("four nodes behind a relay with up to 150 ms and half of all twice, all see all");
			long begin = StatusObservation.now();
			nodes.assertNoDeathsFor(Duration.ofSeconds(8));
			System.out.println("measured: doubts within 8 s of that: "
					+ nodes.cluster().observations().nonAliveSince(begin).size());
			MemberUri victim = nodes.cluster().members().get(2);
			Stopwatch death = new Stopwatch();
			nodes.cluster().kill(victim);
			nodes.awaitStatus(victim, MemberStatus.DEAD);
			death.print("a node behind that relay killed, dead for all others");
		}
	}

}
