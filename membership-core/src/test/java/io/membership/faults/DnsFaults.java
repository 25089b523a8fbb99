package io.membership.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.process.ChildProcess;
import io.membership.process.JavaCommand;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests members with host names when DNS records change, DNS hangs, or a name has several
 * addresses. The JVMs cache DNS results for 1 second instead of 30.
 */
@RequiresNetworkNamespaces
class DnsFaults {

	private static final int NAME_SERVER = 9;

	private static final String SHORT_DNS_TTL = "-Dsun.net.inetaddr.ttl=1";

	@Test
	void hostIsReachedAfterItsAddressChanges() throws Exception {
		try (NamespaceCluster nodes = new NamespaceCluster()) {
			ChildProcess names = startNameServer(nodes, 4, 1);
			for (int i = 1; i <= 4; i++) {
				addRecord(nodes, names, i);
				startNamed(nodes, i);
			}
			nodes.cluster().awaitConvergence();
			MemberUri moving = named(2);
			NamespaceHost host = nodes.host(2);
			Stopwatch watch = new Stopwatch();
			host.ip("addr", "del", host.address() + "/24", "dev", "eth0");
			host.ip("addr", "add", "10.77.0.202/24", "dev", "eth0");
			names.send("n2.mesh 10.77.0.202");
			for (MemberUri other : nodes.cluster().othersThan(moving)) {
				awaitAnswer(nodes, other, moving);
				awaitAnswer(nodes, moving, other);
			}
			nodes.cluster().awaitConvergence();
			watch.print("address of a host changed, all reach it there");
			nodes.assertNoDeathsFor(Duration.ofSeconds(4));
			nodes.cluster().awaitConvergence();
		}
	}

	/** Each lookup of a hanging name blocks its thread for 30 seconds. */
	@Test
	void hangingDnsDoesNotDelayKnownMembers() throws Exception {
		try (NamespaceCluster nodes = new NamespaceCluster()) {
			ChildProcess names = startNameServer(nodes, 4, 30);
			names.send("hanging1.mesh");
			names.send("hanging2.mesh");
			addRecord(nodes, names, 4);
			nodes.start(nodes.host(1));
			Stopwatch watch = new Stopwatch();
			MemberUri waiting = nodes.start(nodes.host(2),
					"seeds=hanging1.mesh:3301,hanging2.mesh:3301," + NamespaceCluster.uri(nodes.host(1)));
			nodes.cluster().awaitConvergence();
			watch.print("two of three seeds hang, started and joined");
			nodes.start(nodes.host(3));
			nodes.cluster().awaitConvergence();
			Stopwatch newcomer = new Stopwatch();
			startNamed(nodes, 4);
			nodes.awaitStatus(List.of(waiting), named(4), MemberStatus.ALIVE);
			newcomer.print("while two names hang, a newcomer with another name is alive");
			nodes.assertNoDeathsFor(Duration.ofSeconds(8));
			nodes.cluster().awaitConvergence();
		}
	}

	@Test
	void nameWithSeveralAddressesUsesTheAddressThatResponds() throws Exception {
		try (NamespaceCluster nodes = new NamespaceCluster()) {
			ChildProcess names = startNameServer(nodes, 3, 1);
			MemberUri many = MemberUri.of("many.mesh", 3301);
			// This address is chosen so that it stays last when the C library sorts the
			// DNS results. It is the only address that works
			nodes.host(1).ip("addr", "add", "10.77.0.129/24", "dev", "eth0");
			names.send("many.mesh 10.77.0.61 10.77.0.62 10.77.0.63 10.77.0.129");
			nodes.start(nodes.host(1), many, nodes.command(many).withOptions(SHORT_DNS_TTL));
			Stopwatch watch = new Stopwatch();
			for (int i = 2; i <= 3; i++) {
				MemberUri uri = NamespaceCluster.uri(nodes.host(i));
				nodes.start(nodes.host(i), uri, nodes.command(uri).withOptions(SHORT_DNS_TTL));
			}
			nodes.cluster().awaitConvergence();
			watch.print("a name with four addresses, one of which answers, all see all alive");
			nodes.assertNoDeathsFor(Duration.ofSeconds(6));
			nodes.cluster().kill(many);
			nodes.awaitStatus(many, MemberStatus.DEAD);
		}
	}

	@Test
	void isolatedNodeFindsReplacementSeedsUnderTheSameName() throws Exception {
		try (NamespaceCluster nodes = new NamespaceCluster()) {
			ChildProcess names = startNameServer(nodes, 3, 1);
			names.send("seeds.mesh " + nodes.host(1).address());
			MemberUri old = nodes.start(nodes.host(1));
			MemberUri left = NamespaceCluster.uri(nodes.host(2));
			Stopwatch join = new Stopwatch();
			nodes.start(nodes.host(2), left, nodes.command(left, "seeds=dns:///seeds.mesh").withOptions(SHORT_DNS_TTL));
			nodes.cluster().awaitConvergence();
			join.print("a seed by the name of its address, started and joined");
			nodes.cluster().kill(old);
			nodes.awaitStatus(List.of(left), old, MemberStatus.DEAD);
			names.send("seeds.mesh " + nodes.host(3).address());
			MemberUri replacement = nodes.start(nodes.host(3), "seeds=");
			Stopwatch find = new Stopwatch();
			nodes.awaitStatus(List.of(left), replacement, MemberStatus.ALIVE);
			find.print("all seeds replaced under the same name, found");
		}
	}

	/** The node's JVM caches failed lookups indefinitely. */
	@Test
	void seedNameIsResolvedOnceItsRecordExists(@TempDir Path directory) throws Exception {
		try (NamespaceCluster nodes = new NamespaceCluster()) {
			ChildProcess names = startNameServer(nodes, 2, 1);
			nodes.start(nodes.host(1));
			Path policy = Files.writeString(directory.resolve("java.security"), "networkaddress.cache.negative.ttl=-1");
			MemberUri early = NamespaceCluster.uri(nodes.host(2));
			nodes.start(nodes.host(2), early, nodes.command(early, "seeds=dns:///seeds.mesh")
				.withOptions("-Djava.security.properties=" + policy));
			nodes.output().await(early, "Seed lookup from", NamespaceCluster.TIMEOUT);

			Stopwatch watch = new Stopwatch();
			names.send("seeds.mesh " + nodes.host(1).address());

			nodes.cluster().awaitConvergence();
			watch.print("the name of the seeds is there after the start, found");
		}
	}

	/** Waits until the target responds to a direct probe from the source. */
	private static void awaitAnswer(NamespaceCluster nodes, MemberUri source, MemberUri target) throws Exception {
		String answer = "";
		while (!answer.endsWith("Alive")) {
			answer = nodes.request(source, FaultTestNodeProcess.PROBE + " " + target);
		}
	}

	private static MemberUri named(int number) {
		return MemberUri.of("n" + number + ".mesh", 3301);
	}

	private static void addRecord(NamespaceCluster nodes, ChildProcess names, int number) throws IOException {
		names.send("n" + number + ".mesh " + nodes.host(number).address());
	}

	private static void startNamed(NamespaceCluster nodes, int number) throws Exception {
		MemberUri uri = named(number);
		nodes.start(nodes.host(number), uri, nodes.command(uri).withOptions(SHORT_DNS_TTL));
	}

	private static ChildProcess startNameServer(NamespaceCluster nodes, int clients, int timeout) throws IOException {
		String server = nodes.host(NAME_SERVER).address();
		for (int i = 1; i <= clients; i++) {
			nodes.host(i)
				.writeFile("resolv.conf", "nameserver " + server + "\noptions timeout:" + timeout + " attempts:1\n");
			nodes.host(i).writeFile("nsswitch.conf", "hosts: files dns\n");
		}
		return nodes.startHelper(nodes.host(NAME_SERVER), JavaCommand.of(DnsServerProcess.class));
	}

}
