package io.membership.benchmark;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.membership.benchmark.engine.BenchmarkedJvmLibrary;

/**
 * Measures how long a move of many loaded keys takes. Run it manually with
 * {@code STAGES="build moves page" tests/benchmarks/measure}.
 */
public final class KeyMoveBenchmark {

	static final List<Integer> KEY_COUNTS = List.of(10_000, 30_000, 100_000);

	static final String HANDOVER = "until the next owner may load";

	static final String RELOAD = "until each key has answered there";

	private static final int WARM_UP_MOVES = 2;

	private static final int ROUNDS = 5;

	private KeyMoveBenchmark() {
	}

	/**
	 * Runs the benchmark.
	 * @param args the directory that gets the results, and {@code commit=ID}
	 */
	public static void main(String[] args) throws IOException, InterruptedException {
		ExperimentResults results = new ExperimentResults();
		results.setEngine(BenchmarkedJvmLibrary.MEMBERSHIP.title(), "milliseconds of a move");
		results.addCommand(args[1]);
		results.addMachine(ProcFiles.machine());
		try (CounterCluster cluster = new CounterCluster(CounterProduct.MEMBERSHIP, null)) {
			cluster.start(KeyLoad.Layout.THREE_IN_ONE_JVM);
			for (int move = 0; move < WARM_UP_MOVES; move++) {
				cluster.askFirst("move", KEY_COUNTS.getLast());
			}
			for (int round = 0; round < ROUNDS; round++) {
				for (int keys : KEY_COUNTS) {
					long[] nanos = cluster.askFirst("move", keys);
					results.add(HANDOVER, KeyLoad.label(keys), nanos[0] / 1e6);
					results.add(RELOAD, KeyLoad.label(keys), nanos[1] / 1e6);
				}
			}
		}
		results.save(Path.of(args[0], SavedResults.KEY_MOVES_FILE));
		System.out.print(new KeyTables(results).moves());
	}

}
