package io.membership.faults;

import java.time.Duration;
import java.util.List;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.process.StatusObservation;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests asymmetric routes.
 */
@RequiresNetworkNamespaces
class RouteFaults {

	/** Frames sent to an unused MAC address are dropped silently. */
	@Test
	void oneWayPacketLossCausesNoFalseDeath() throws Exception {
		try (NamespaceCluster nodes = new NamespaceCluster()) {
			nodes.start(4);
			long begin = StatusObservation.now();
			nodes.host(3)
				.ip("neigh", "replace", nodes.host(2).address(), "lladdr", "02:00:00:00:00:99", "dev", "eth0", "nud",
						"permanent");
			nodes.assertNoDeathsFor(Duration.ofSeconds(8));
			List<StatusObservation> doubts = nodes.cluster().observations().nonAliveSince(begin);
			System.out.println("measured: one direction between two members lost for 8 s, doubts: " + doubts.size());
			nodes.cluster().awaitConvergence();
		}
	}

	/** The host's packets have a source address that no member knows. */
	@Test
	void hostThatRespondsFromAnotherAddressIsANormalMember() throws Exception {
		try (NamespaceCluster nodes = new NamespaceCluster()) {
			nodes.host(3);
			NamespaceHost host = nodes.host(2);
			nodes.network().connect(host, "eth1", "h2b");
			host.ip("addr", "add", "10.77.0.102/24", "dev", "eth1", "noprefixroute");
			for (NamespaceHost other : List.of(nodes.host(1), nodes.host(3))) {
				host.ip("route", "add", other.address() + "/32", "dev", "eth1", "src", "10.77.0.102");
			}
			Stopwatch watch = new Stopwatch();
			nodes.start(3);
			watch.print("three nodes started, one of which answers from another address: all see all alive");
			long begin = StatusObservation.now();
			nodes.assertNoDeathsFor(Duration.ofSeconds(5));
			assertThat(nodes.cluster().observations().nonAliveSince(begin)).isEmpty();
			MemberUri victim = NamespaceCluster.uri(host);
			Stopwatch death = new Stopwatch();
			nodes.cluster().kill(victim);
			nodes.awaitStatus(victim, MemberStatus.DEAD);
			death.print("the same one killed: dead for all others");
		}
	}

}
