package io.membership.faults;

import java.time.Duration;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import org.junit.jupiter.api.Test;

/**
 * Tests firewalls that block UDP but allow TCP.
 */
@InNamespaces
class FirewallFaults {

	@Test
	void clusterWorksWhetherUdpIsDroppedRejectedOrCannotBeSent() throws Exception {
		try (Nodes nodes = new Nodes()) {
			Firewall.EVERYWHERE.raise(nodes.network(), 3, "output", "drop");
			nodes.start(3);
			Firewall.EVERYWHERE.raise(nodes.network(), 3, "input", "reject");
			nodes.stayAlive(Duration.ofSeconds(3));
			Firewall.EVERYWHERE.raise(nodes.network(), 3, "input", "drop");
			nodes.written().await(Nodes.uri(nodes.host(2)), "open UDP port 3301", Nodes.PATIENCE);

			MemberUri victim = Nodes.uri(nodes.host(3));
			nodes.mesh().kill(victim);
			nodes.awaitSeen(victim, MemberStatus.DEAD);
		}
	}

}
