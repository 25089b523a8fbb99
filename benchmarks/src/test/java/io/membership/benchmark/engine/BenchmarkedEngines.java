package io.membership.benchmark.engine;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists the engines that the benchmarks support.
 */
public final class BenchmarkedEngines {

	/**
	 * The system property with the directory of Tarantool's {@code membership} module.
	 */
	public static final String TARANTOOL_DIRECTORY_PROPERTY = "membership.benchmark.reference";

	/** The ID of this project's engine. */
	public static final String SUBJECT = "membership";

	public static final String RELEASE = SUBJECT + "-" + ReleasedEngine.BUILD;

	public static final String ECHO = "echo";

	private BenchmarkedEngines() {
	}

	/** Returns all engines, including those that cannot run on this machine. */
	public static List<BenchmarkedEngine> all() {
		return Stream.concat(Stream.of(BenchmarkedJvmLibrary.values()), Stream.of(new MemberlistEngine(),
				new SerfEngine(), new TarantoolEngine(System.getProperty(TARANTOOL_DIRECTORY_PROPERTY, ""))))
			.toList();
	}

	/** Returns the comma-separated IDs of all engines. */
	public static String ids() {
		return all().stream().map(BenchmarkedEngine::id).collect(Collectors.joining(","));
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
