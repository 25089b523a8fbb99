package io.membership.faults;

import java.time.Duration;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.process.JavaCommand;
import io.membership.process.StatusObservationLog;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests a node with a small heap and many members while the application exhausts the
 * heap.
 */
@RequiresNetworkNamespaces
class MemoryFaults {

	private static final int STUB_MEMBERS = 1000;

	private static final String SMALL_HEAP = "-Xmx48m";

	@Test
	void thousandMembersFitInSmallHeapAndSurviveHeapExhaustion() throws Exception {
		try (NamespaceCluster nodes = new NamespaceCluster()) {
			NamespaceHost host = nodes.host(1);
			MemberUri small = NamespaceCluster.uri(host);
			nodes.start(host, small, nodes.command(small).withOptions(SMALL_HEAP));
			nodes.start(nodes.host(2));
			nodes.start(nodes.host(3));
			NamespaceHost stubHost = nodes.host(4);
			Stopwatch watch = new Stopwatch();
			nodes.startHelper(stubHost,
					JavaCommand.of(StubMembersProcess.class, stubHost.address(), STUB_MEMBERS, small));
			// A stub member that responds late stays suspect, because stubs never refute
			StatusObservationLog seen = nodes.cluster().observations();
			nodes.await("a thousand members", () -> seen.count(small, MemberStatus.ALIVE)
					+ seen.count(small, MemberStatus.SUSPECT) == STUB_MEMBERS + 3);
			watch.print(STUB_MEMBERS + " members told, known to the node with 48 MB");
			nodes.assertNoDeathsFor(Duration.ofSeconds(5));
			ask(nodes, small, FaultTestNodeProcess.COLLECT);
			ask(nodes, small, FaultTestNodeProcess.FILL);
			nodes.assertNoDeathsFor(Duration.ofSeconds(4));
			Stopwatch recovery = new Stopwatch();
			ask(nodes, small, FaultTestNodeProcess.FREE);
			nodes.cluster().awaitConvergence();
			recovery.print("heap was full for 4 s and is free again, all see all alive");
			ask(nodes, small, FaultTestNodeProcess.COLLECT);
			long suspected = seen.count(small, MemberStatus.SUSPECT);
			assertThat(suspected).isLessThan(STUB_MEMBERS / 100);
			assertThat(seen.count(small, MemberStatus.ALIVE)).isEqualTo(STUB_MEMBERS + 3 - suspected);
		}
	}

	private static void ask(NamespaceCluster nodes, MemberUri node, String command) throws Exception {
		System.out.println("measured: " + nodes.request(node, command));
	}

}
