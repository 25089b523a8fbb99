package io.membership.benchmark.engine;

import java.util.List;
import java.util.stream.Stream;

/**
 * Lists the engines that the benchmarks support.
 */
public final class BenchmarkedEngines {

	/**
	 * The system property with the directory of Tarantool's {@code membership} module.
	 */
	public static final String TARANTOOL_DIRECTORY_PROPERTY = "membership.benchmark.reference";

	/** The system property with the version of that module, which it does not report. */
	public static final String TARANTOOL_VERSION_PROPERTY = "membership.benchmark.reference-version";

	/** The ID of this project's engine. */
	public static final String SUBJECT = "membership";

	private BenchmarkedEngines() {
	}

	/**
	 * Returns all engines in all their variants, including those that cannot run on this
	 * machine.
	 */
	public static List<BenchmarkedEngine> all() {
		return Stream
			.<BenchmarkedEngine>concat(Stream.of(BenchmarkedJvmLibrary.values()),
					Stream.of(new MemberlistEngine(), new SerfEngine(),
							new TarantoolEngine(System.getProperty(TARANTOOL_DIRECTORY_PROPERTY, ""))))
			.flatMap((engine) -> Stream.concat(Stream.of(engine),
					engine.variants()
						.keySet()
						.stream()
						.sorted()
						.map((variant) -> new ConfiguredEngine(engine, variant))))
			.toList();
	}

	/**
	 * Returns the engine with the given ID.
	 * @throws IllegalArgumentException if the ID is unknown
	 */
	public static BenchmarkedEngine of(String id) {
		return all().stream()
			.filter((engine) -> engine.id().equals(id))
			.findAny()
			.orElseThrow(() -> new IllegalArgumentException(
					"Unknown engine '" + id + "'. Use one of " + all().stream().map(BenchmarkedEngine::id).toList()));
	}

}
