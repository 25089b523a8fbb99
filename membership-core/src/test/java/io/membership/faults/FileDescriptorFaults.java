package io.membership.faults;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests a node whose process has run out of file descriptors.
 */
@RequiresNetworkNamespaces
class FileDescriptorFaults {

	@Test
	void nodeWithoutFileDescriptorsStaysAliveAndDetectsFailures() throws Exception {
		try (NamespaceCluster nodes = new NamespaceCluster()) {
			nodes.start(nodes.host(1));
			MemberUri exhausted = nodes.start(nodes.host(2), "preload=on");
			nodes.start(nodes.host(3));
			nodes.start(nodes.host(4));
			nodes.cluster().awaitConvergence();
			String pid = String.valueOf(nodes.cluster().child(exhausted).pid());
			try (Stream<Path> open = Files.list(Path.of("/proc", pid, "fd"))) {
				SystemCommand.run("prlimit", "--pid", pid, "--nofile=" + open.count() + ":4096");
			}
			nodes.assertNoDeathsFor(Duration.ofSeconds(8));
			nodes.cluster().awaitConvergence();
			MemberUri victim = NamespaceCluster.uri(nodes.host(3));
			Stopwatch watch = new Stopwatch();
			nodes.cluster().kill(victim);
			nodes.awaitStatus(List.of(exhausted), victim, MemberStatus.DEAD);
			watch.print("no descriptors left, another node killed, dead for this one");
			nodes.awaitStatus(List.of(NamespaceCluster.uri(nodes.host(1)), NamespaceCluster.uri(nodes.host(4))), victim,
					MemberStatus.DEAD);
			SystemCommand.run("prlimit", "--pid", pid, "--nofile=4096:4096");
			nodes.start(nodes.host(3));
			nodes.cluster().awaitConvergence();
			assertThat(nodes.output().linesContaining(exhausted, "ERROR")).isEmpty();
		}
	}

}
