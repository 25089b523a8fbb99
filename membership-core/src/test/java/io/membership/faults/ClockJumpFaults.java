package io.membership.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.testsupport.Programs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

/**
 * Tests jumps of the wall clock. Linux namespaces share one wall clock, so libfaketime
 * changes the time for a single process. The monotonic clock is unaffected, as in a real
 * clock change.
 */
@RequiresNetworkNamespaces
class ClockJumpFaults {

	@TempDir
	private Path directory;

	@Test
	void clockJumpCausesNoFalseDeathAndNoDelay() throws Exception {
		Path library = library().orElseGet(() -> Programs.reportMissing("faketime"));
		try (NamespaceCluster nodes = new NamespaceCluster()) {
			setClock("+0s");
			nodes.start(nodes.host(1));
			NamespaceHost host = nodes.host(2);
			MemberUri stepped = NamespaceCluster.uri(host);
			nodes.start(host, stepped,
					nodes.command(stepped)
						.withVariable("LD_PRELOAD", library.toString())
						.withVariable("FAKETIME_TIMESTAMP_FILE", clock().toString())
						.withVariable("FAKETIME_NO_CACHE", "1")
						.withVariable("FAKETIME_DONT_FAKE_MONOTONIC", "1")
						.withVariable("DONT_FAKE_MONOTONIC", "1"));
			nodes.start(nodes.host(3));
			nodes.cluster().awaitConvergence();
			for (String step : List.of("+3600s", "-3600s", "+86400s", "-86400s")) {
				setClock(step);
				assertThat(clockOffsetSeconds(nodes, stepped)).as("seconds that the clock is ahead")
					.isCloseTo(Long.parseLong(step.replace("s", "")), within(60L));
				nodes.assertNoDeathsFor(Duration.ofSeconds(4));
				nodes.cluster().awaitConvergence();
			}
			MemberUri victim = NamespaceCluster.uri(nodes.host(3));
			Stopwatch watch = new Stopwatch();
			nodes.cluster().kill(victim);
			nodes.awaitStatus(List.of(stepped), victim, MemberStatus.DEAD);
			watch.print("clock set back by a day, another node killed, dead for this one");
		}
	}

	/** Returns how many seconds the node's clock is ahead of the real time. */
	private static long clockOffsetSeconds(NamespaceCluster nodes, MemberUri node) throws Exception {
		String line = nodes.request(node, FaultTestNodeProcess.CLOCK);
		return Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)) - Instant.now().getEpochSecond();
	}

	private Path clock() {
		return this.directory.resolve("clock");
	}

	private void setClock(String offset) throws IOException {
		Path next = this.directory.resolve("next");
		Files.writeString(next, offset + "\n");
		Files.move(next, clock(), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
	}

	private static Optional<Path> library() throws IOException {
		try (Stream<Path> directories = Files.list(Path.of("/usr/lib"))) {
			return directories.map((directory) -> directory.resolve("faketime/libfaketimeMT.so.1"))
				.filter(Files::exists)
				.findFirst();
		}
	}

}
