package io.membership.faults;

import java.time.Duration;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import org.junit.jupiter.api.Test;

/**
 * Tests firewalls that block UDP but allow TCP.
 */
@RequiresNetworkNamespaces
class FirewallFaults {

	@Test
	void clusterWorksWhetherUdpIsDroppedRejectedOrCannotBeSent() throws Exception {
		try (NamespaceCluster nodes = new NamespaceCluster()) {
			UdpFirewallLayout.EVERYWHERE.apply(nodes.network(), 3, "output", "drop");
			nodes.start(3);
			UdpFirewallLayout.EVERYWHERE.apply(nodes.network(), 3, "input", "reject");
			nodes.assertNoDeathsFor(Duration.ofSeconds(3));
			UdpFirewallLayout.EVERYWHERE.apply(nodes.network(), 3, "input", "drop");
			nodes.output().await(NamespaceCluster.uri(nodes.host(2)), "open UDP port 3301", NamespaceCluster.TIMEOUT);

			MemberUri victim = NamespaceCluster.uri(nodes.host(3));
			nodes.cluster().kill(victim);
			nodes.awaitStatus(victim, MemberStatus.DEAD);
		}
	}

}
