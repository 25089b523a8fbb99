package io.membership.benchmark;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

import io.membership.benchmark.engine.BenchmarkedEngine;
import io.membership.process.CommandLineSettings;
import io.membership.test.report.ExperimentResults;

/**
 * Measures the idle CPU time of several engines concurrently. Idle CPU time depends on
 * CPU cache contention, which varies from minute to minute, so only concurrent
 * measurements are comparable.
 */
final class IdleCpuComparison implements AutoCloseable {

	static final String CPU = "side by side: CPU ms";

	/** The number of consecutive measurements. */
	static final int ROUNDS = 5;

	private final Map<BenchmarkCluster, ExperimentResults> clusters = new LinkedHashMap<>();

	private final int nodes;

	private final CommandLineSettings settings;

	/**
	 * Creates one empty cluster per engine.
	 * @param nodes the size of each cluster
	 */
	IdleCpuComparison(List<BenchmarkedEngine> engines, int nodes, CommandLineSettings settings,
			Supplier<ExperimentResults> results) {
		this.nodes = nodes;
		this.settings = settings;
		engines
			.forEach((engine) -> this.clusters.put(new BenchmarkCluster(engine, seconds("patience")), results.get()));
	}

	/** Returns the name of the result file for an engine and cluster size. */
	static String file(String engine, int nodes) {
		return "beside-" + engine + "-" + nodes + ".tsv";
	}

	private Duration seconds(String word) {
		return Duration.ofSeconds(this.settings.number(word));
	}

	/** Starts all clusters and runs the measurements. */
	void run() throws IOException, InterruptedException, TimeoutException {
		for (BenchmarkCluster cluster : this.clusters.keySet()) {
			cluster.start(this.nodes);
		}
		// Wait a fixed time for JIT warm-up, which is slow in an idle JVM
		TimeUnit.NANOSECONDS.sleep(seconds("warm").toNanos());
		for (int round = 0; round < ROUNDS; round++) {
			measure();
		}
	}

	private void measure() throws IOException, InterruptedException {
		Map<BenchmarkCluster, ProcessCpuTime> before = cpuTimes();
		long begin = System.nanoTime();
		// Sleep through the measurement interval
		TimeUnit.NANOSECONDS.sleep(seconds("idle").toNanos());
		Map<BenchmarkCluster, ProcessCpuTime> after = cpuTimes();
		double memberSeconds = (System.nanoTime() - begin) / 1e9 * this.nodes;
		this.clusters.forEach((cluster, results) -> {
			double millis = after.get(cluster).secondsSince(before.get(cluster)) * 1000 / memberSeconds;
			System.out.printf("%d nodes side by side: %s %.3f CPU ms%n", this.nodes, cluster.engine().id(), millis);
			results.add(this.nodes + " nodes", CPU, millis);
		});
	}

	private Map<BenchmarkCluster, ProcessCpuTime> cpuTimes() throws IOException {
		Map<BenchmarkCluster, ProcessCpuTime> times = new LinkedHashMap<>();
		for (BenchmarkCluster cluster : this.clusters.keySet()) {
			times.put(cluster, ProcessCpuTime.of(cluster.pids()));
		}
		return times;
	}

	/** Records a failure in the results of all engines. */
	void addFailure(String reason) {
		this.clusters.values().forEach((results) -> results.addFailure(reason));
	}

	void save(Path directory) throws IOException {
		for (Map.Entry<BenchmarkCluster, ExperimentResults> measured : this.clusters.entrySet()) {
			measured.getValue().save(directory.resolve(file(measured.getKey().engine().id(), this.nodes)));
		}
	}

	@Override
	public void close() {
		this.clusters.keySet().forEach(BenchmarkCluster::close);
	}

}
