package io.membership.faults;

import io.membership.MemberUri;
import org.junit.jupiter.api.Test;

/**
 * Tests a host whose first interface belongs to a VPN, while its seed is on the local
 * network.
 */
@RequiresNetworkNamespaces
class MultihomedHostFaults {

	@Test
	void nodeThatChoseTheAddressOfTheVpnNamesTheOtherNetwork() throws Exception {
		try (NamespaceCluster nodes = new NamespaceCluster()) {
			NamespaceHost host = nodes.host(2);
			host.ip("link", "add", "lan", "index", "1000000", "type", "veth", "peer", "name", "switch");
			host.ip("addr", "add", "10.8.0.2/24", "dev", "lan");
			host.ip("link", "set", "lan", "up");
			host.ip("link", "set", "switch", "up");
			MemberUri chosen = NamespaceCluster.uri(host);
			nodes.start(host, chosen, nodes.command(chosen, "host=", "seeds=10.8.0.1:3301"));
			nodes.output().await(chosen, "set membership.advertise.network=10.8.0.0/24", NamespaceCluster.TIMEOUT);
		}
	}

}
