package io.membership.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.membership.benchmark.engine.BenchmarkedEngines;
import io.membership.benchmark.engine.EngineVariant;

/**
 * The results in one directory that the manual publishes: those of the clusters with 20
 * nodes, and those of the benchmarks that have one file each.
 */
final class SavedResults {

	static final int NODES = 20;

	static final String EVICTIONS_FILE = "evictions.tsv";

	static final String EVENTS_FILE = "events.tsv";

	static final String MESSAGES_FILE = "messages.tsv";

	static final String HANDOVER_FILE = "handover.tsv";

	static final String KEY_MOVES_FILE = "key-moves.tsv";

	private final Map<String, ExperimentResults> byEngine = new HashMap<>();

	private final ExperimentResults evictions;

	private final ExperimentResults events;

	private final ExperimentResults messages;

	private final ExperimentResults handover;

	private final ExperimentResults keyMoves;

	private final Map<KeyTable, ExperimentResults> keyCalls = new EnumMap<>(KeyTable.class);

	SavedResults(Path directory) throws IOException {
		for (ComparedProduct product : ComparedProduct.ALL) {
			for (EngineVariant variant : EngineVariant.values()) {
				load(directory, variant.idOf(product.id()));
			}
			for (Duration timeout : BenchmarkedEngines.timeoutsOf(product.id())) {
				load(directory, BenchmarkedEngines.idWithTimeout(product.id(), timeout));
			}
		}
		this.evictions = ExperimentResults.load(directory.resolve(EVICTIONS_FILE));
		this.events = ExperimentResults.load(directory.resolve(EVENTS_FILE));
		this.messages = ExperimentResults.load(directory.resolve(MESSAGES_FILE));
		this.handover = ExperimentResults.load(directory.resolve(HANDOVER_FILE));
		this.keyMoves = ExperimentResults.load(directory.resolve(KEY_MOVES_FILE));
		for (KeyTable table : KeyTable.values()) {
			this.keyCalls.put(table, ExperimentResults.load(directory.resolve(table.fileName())));
		}
	}

	private void load(Path directory, String engine) throws IOException {
		ExperimentResults all = new ExperimentResults();
		for (BenchmarkPart part : BenchmarkPart.values()) {
			Path file = directory.resolve(fileName(engine, NODES, part));
			if (Files.exists(file)) {
				all.addAll(ExperimentResults.load(file));
			}
		}
		this.byEngine.put(engine, all);
	}

	static String fileName(String engine, int nodes, BenchmarkPart part) {
		return engine + "-" + nodes + "." + part.id() + ".tsv";
	}

	ExperimentResults of(String engine) {
		return Objects.requireNonNull(this.byEngine.get(engine));
	}

	Collection<ExperimentResults> ofAllEngines() {
		return List.copyOf(this.byEngine.values());
	}

	SampleDistribution sample(String engine, String metric) {
		return of(engine).sample(NODES + " nodes", metric);
	}

	ExperimentResults handover() {
		return this.handover;
	}

	ExperimentResults keyCalls(KeyTable table) {
		return Objects.requireNonNull(this.keyCalls.get(table));
	}

	ExperimentResults keyMoves() {
		return this.keyMoves;
	}

	ExperimentResults evictions() {
		return this.evictions;
	}

	ExperimentResults events() {
		return this.events;
	}

	ExperimentResults messages() {
		return this.messages;
	}

}
