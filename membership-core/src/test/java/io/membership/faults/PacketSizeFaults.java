package io.membership.faults;

import java.time.Duration;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import org.junit.jupiter.api.Test;

/**
 * Tests a link whose MTU is smaller than the nodes assume. The switch silently drops
 * larger packets.
 */
@RequiresNetworkNamespaces
class PacketSizeFaults {

	@Test
	void nodeBehindSmallMtuWarnsAboutMaxPacketSize() throws Exception {
		try (NamespaceCluster nodes = new NamespaceCluster()) {
			for (int i = 1; i <= 3; i++) {
				nodes.start(nodes.host(i), "transport=UDP");
			}
			nodes.cluster().awaitConvergence();
			MemberUri narrow = NamespaceCluster.uri(nodes.host(2));
			nodes.network().setPort("h2", "mtu", "600");
			nodes.assertNoDeathsFor(Duration.ofSeconds(4));
			nodes.cluster().awaitConvergence();
			Stopwatch watch = new Stopwatch();
			nodes.cluster().child(narrow).send(FaultTestNodeProcess.PAYLOAD + " 1000");
			nodes.awaitStatus(narrow, MemberStatus.DEAD);
			watch.print("payload larger than the link carries, the node dead for all others");
			nodes.output().await(narrow, "max-packet-size", NamespaceCluster.TIMEOUT);
			watch.print("the same, warning at the node");
			Stopwatch remedy = new Stopwatch();
			nodes.cluster().child(narrow).send(FaultTestNodeProcess.PAYLOAD + " 100");
			nodes.cluster().awaitConvergence();
			remedy.print("a payload that fits, all see all alive");
		}
	}

}
