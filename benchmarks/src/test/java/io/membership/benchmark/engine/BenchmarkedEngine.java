package io.membership.benchmark.engine;

import java.io.IOException;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

/**
 * A membership library that the benchmarks can run.
 */
public interface BenchmarkedEngine {

	/** Returns the ID that selects this engine in the settings. */
	String id();

	/** Returns the product name with its version. */
	String title();

	/** Returns the product name without its version. */
	default String product() {
		return title().replaceFirst(" \\d.*", "");
	}

	/** Describes the configuration of the nodes. */
	String setup();

	/** Returns why the engine cannot run on this machine, or {@code null} if it can. */
	@Nullable String unavailableReason();

	/** Returns the maximum number of nodes per process. */
	int nodesPerProcess();

	/** Whether the nodes have member lists. A baseline without a protocol has none. */
	default boolean formsCluster() {
		return true;
	}

	/** Whether members have metadata that can change at runtime. */
	boolean hasPayload();

	/**
	 * Returns the factor by which timeouts are extended, for engines that converge
	 * slowly.
	 */
	default int timeoutFactor() {
		return 1;
	}

	/**
	 * Starts a process without nodes.
	 * @param lines receives the process's events and responses
	 */
	BenchmarkProcessController launch(BenchmarkHost site, Consumer<String> lines) throws IOException;

}
