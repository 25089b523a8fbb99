package io.membership.benchmark;

import java.util.Locale;
import java.util.stream.Stream;

import io.membership.benchmark.engine.BenchmarkedJvmLibrary;
import io.membership.process.JavaCommand;

/** A product with its settings, which is a row in the tables of calls by key. */
enum CounterProduct {

	MEMBERSHIP("membership, encrypted", MembershipKeyedCounters.class),

	MEMBERSHIP_VIRTUAL("membership, encrypted, virtual threads", MembershipKeyedCounters.class,
			"-Dspring.threads.virtual.enabled=true"),

	HAZELCAST("Hazelcast", HazelcastKeyedCounters.class),

	HAZELCAST_FEW_THREADS("Hazelcast, one I/O thread", HazelcastKeyedCounters.class,
			CounterProduct.FEW_NETWORK_THREADS),

	HAZELCAST_MANY_THREADS("Hazelcast, 200 partition threads", HazelcastKeyedCounters.class,
			"-Dhazelcast.operation.thread.count=" + CounterProduct.HANDLER_THREADS, CounterProduct.FEW_NETWORK_THREADS),

	HAZELCAST_OFFLOADED("Hazelcast, `Offloadable`", HazelcastKeyedCounters.class),

	HAZELCAST_OFFLOADED_TO_POOL("Hazelcast, `Offloadable` with 200 threads", HazelcastKeyedCounters.class,
			CounterProduct.FEW_NETWORK_THREADS),

	SQL_LOCK("`SELECT ... FOR UPDATE`", SqlKeyedCounters.class),

	SQL_UPDATE("one `UPDATE`", SqlKeyedCounters.class);

	/** The default of {@code membership.sharding.max-running-handlers}. */
	static final int HANDLER_THREADS = 200;

	private static final String FEW_NETWORK_THREADS = "-Dhazelcast.io.thread.count=1 "
			+ "-Dhazelcast.operation.response.thread.count=0";

	private final String title;

	private final Class<? extends KeyedCounters> counters;

	private final String options;

	CounterProduct(String title, Class<? extends KeyedCounters> counters, String... options) {
		this.title = title;
		this.counters = counters;
		this.options = String.join(" ", options);
	}

	String id() {
		return name().toLowerCase(Locale.ROOT);
	}

	String title() {
		return this.title;
	}

	boolean isOurs() {
		return this.counters == MembershipKeyedCounters.class;
	}

	/**
	 * Returns the command of a {@link KeyedCountersProcess}, without its setup. The
	 * environment variable {@code MEMBERSHIP_JVM_OPTIONS} adds options to our JVMs.
	 */
	JavaCommand command() {
		// Plain SQL gets the options that all libraries share
		BenchmarkedJvmLibrary library = (this.counters == HazelcastKeyedCounters.class)
				? BenchmarkedJvmLibrary.HAZELCAST : BenchmarkedJvmLibrary.MEMBERSHIP;
		String further = isOurs() ? System.getenv().getOrDefault("MEMBERSHIP_JVM_OPTIONS", "") : peerOptions();
		return library.command(KeyedCountersProcess.class, this.counters)
			// A library's own class path lacks Spring and the database driver
			.withOptions("-cp", JavaCommand.CLASS_PATH)
			// With two CPUs, the optimizing compiler would have only one thread
			.withOptions("-XX:CICompilerCount=4", "-XX:-UseDynamicNumberOfCompilerThreads")
			.withOptions(Stream.of((this.options + " " + further).split(" ", -1))
				.filter((option) -> !option.isEmpty())
				.toArray(String[]::new));
	}

	/**
	 * If the common pool has only one thread, Hazelcast starts a thread for each call.
	 */
	private static String peerOptions() {
		return "-Djava.util.concurrent.ForkJoinPool.common.parallelism="
				+ Math.max(2, Runtime.getRuntime().availableProcessors() - 1);
	}

}
