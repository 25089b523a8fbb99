package io.membership.faults;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.List;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.process.JavaCommand;
import io.membership.testsupport.Programs;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests IPv6-only and dual-stack hosts. One member has a configured address, one detects
 * its address, and one has a name with both address types. A lifeline is an idle TCP
 * connection for crash detection.
 */
@RequiresNetworkNamespaces
class Ipv6Faults {

	@ParameterizedTest(name = "IPv4: {0}, UDP: {1}")
	@CsvSource({ "false, accept", "false, drop", "true, accept", "true, drop" })
	void membersJoinOpenLifelinesAndDetectFailure(boolean hasIpv4, String udp) throws Exception {
		Programs.require("nft");
		MemberUri seed = MemberUri.of("fd77::1", 3301);
		MemberUri chosen = MemberUri.of(new InetSocketAddress(hasIpv4 ? "10.77.0.2" : "fd77::2", 3301));
		MemberUri named = MemberUri.of("both", 3301);
		try (NamespaceCluster nodes = new NamespaceCluster()) {
			for (MemberUri uri : List.of(seed, chosen, named)) {
				NamespaceHost host = host(nodes, nodes.cluster().members().size() + 1, hasIpv4);
				host.nft("add table inet t; add chain inet t c { type filter hook input priority 0; };"
						+ " add rule inet t c meta l4proto udp " + udp);
				JavaCommand command = uri.equals(chosen) ? nodes.command(uri, "host=") : nodes.command(uri);
				nodes.start(host, uri, command.withOptions("-Djava.net.preferIPv6Addresses=true"));
			}
			nodes.cluster().awaitConvergence();
			NamespaceHost last = nodes.host(3);
			nodes.await("two lifelines", () -> lifelines(last) == 2);
			assertThat(nodes.cluster().observations().deaths()).isEmpty();
			if (!hasIpv4 && udp.equals("accept")) {
				assertThat(nodes.cluster().observations().nonAliveSince(0))
					.as("No probe is lost on the name's IPv4 address")
					.noneMatch((doubt) -> doubt.subject().equals(named));
			}

			nodes.cluster().kill(named);
			nodes.awaitStatus(named, MemberStatus.DEAD);
		}
	}

	private static NamespaceHost host(NamespaceCluster nodes, int number, boolean hasIpv4) throws IOException {
		NamespaceHost host = nodes.host(number);
		host.ip("addr", "add", "fd77::" + number + "/64", "dev", "eth0", "nodad");
		if (!hasIpv4) {
			host.ip("-4", "addr", "flush", "up");
		}
		host.writeFile("hosts", "10.77.0.3 both\nfd77::3 both\n");
		return host;
	}

	private static long lifelines(NamespaceHost host) {
		try {
			return SystemCommand
				.run("ss", "-N", host.namespace(), "-Htn", "state", "established", "sport != 3301 and dport != 3301")
				.lines()
				.count();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
