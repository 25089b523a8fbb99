package io.membership.benchmark;

import java.io.IOException;
import java.util.List;

import io.membership.benchmark.engine.BenchmarkHost;
import io.membership.faults.NamespaceHost;
import io.membership.faults.NamespaceNetwork;
import org.jspecify.annotations.Nullable;

/**
 * Provides the hosts of a benchmark cluster: network namespaces if possible, otherwise
 * loopback. Namespaces are more realistic, because Linux rate-limits ICMP port
 * unreachable messages between hosts but not on loopback.
 */
final class BenchmarkHosts implements AutoCloseable {

	private final @Nullable NamespaceNetwork network = network();

	private static @Nullable NamespaceNetwork network() {
		try {
			return new NamespaceNetwork();
		}
		catch (IOException ex) {
			System.out.println("All nodes run on loopback: " + ex.getMessage());
			return null;
		}
	}

	boolean usesNamespaces() {
		return this.network != null;
	}

	/** Returns a host by its index. The seed node runs on host 0. */
	BenchmarkHost site(int number) throws IOException {
		if (this.network == null) {
			return new BenchmarkHost(List.of(), "127.0.0.1", "127.0.0.1");
		}
		NamespaceHost host = this.network.host(number + 1);
		return new BenchmarkHost(host.prefix(), host.address(), this.network.host(1).address());
	}

	@Override
	public void close() {
		if (this.network != null) {
			this.network.close();
		}
	}

}
