package io.membership.faults;

import java.time.Duration;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import org.junit.jupiter.api.Test;

/**
 * Tests a link whose MTU is smaller than the nodes assume. The switch silently drops
 * larger packets.
 */
@InNamespaces
class PacketSizeFaults {

	@Test
	void nodeBehindSmallMtuWarnsAboutMaxPacketSize() throws Exception {
		try (Nodes nodes = new Nodes()) {
			for (int i = 1; i <= 3; i++) {
				nodes.start(nodes.host(i), "transport=UDP");
			}
			nodes.mesh().awaitHealth();
			MemberUri narrow = Nodes.uri(nodes.host(2));
			nodes.network().setPort("h2", "mtu", "600");
			nodes.stayAlive(Duration.ofSeconds(4));
			nodes.mesh().awaitHealth();
			Stopwatch watch = new Stopwatch();
			nodes.mesh().child(narrow).tell(MemberProcess.PAYLOAD + " 1000");
			nodes.awaitSeen(narrow, MemberStatus.DEAD);
			watch.took("payload larger than the link carries, the node dead for all others");
			nodes.written().await(narrow, "max-packet-size", Nodes.PATIENCE);
			watch.took("the same, warning at the node");
			Stopwatch remedy = new Stopwatch();
			nodes.mesh().child(narrow).tell(MemberProcess.PAYLOAD + " 100");
			nodes.mesh().awaitHealth();
			remedy.took("a payload that fits, all see all alive");
		}
	}

}
