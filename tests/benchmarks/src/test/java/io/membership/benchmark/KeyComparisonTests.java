package io.membership.benchmark;

import java.util.List;
import java.util.stream.Stream;

import io.membership.benchmark.KeyComparison.Effort;
import io.membership.benchmark.KeyRound.Figure;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs each kind of call by key briefly, with two members. A comparison itself fails if
 * its counters differ from the confirmed calls.
 */
class KeyComparisonTests {

	private final ExperimentResults results = new ExperimentResults();

	@Test
	void databaseHasEachConfirmedUpdate() throws Exception {
		measure(KeyTable.SAVES, KeyTable.SAVES.products(), KeyTable.SAVES.loads().stream());
	}

	@Test
	void membersInOneJvmCountEachCallOnce() throws Exception {
		measure(KeyTable.MEMORY, List.of(CounterProduct.MEMBERSHIP_VIRTUAL, CounterProduct.HAZELCAST_OFFLOADED_TO_POOL),
				Stream.of(KeyTable.BLOCKING, KeyTable.MEMORY, KeyTable.SIZES)
					.flatMap((table) -> table.loads().stream())
					.filter((load) -> load.layout().jvms() == 1));
	}

	@Test
	@Tag("exhaustive")
	void membersInTheirOwnJvmsCountEachCallOnce() throws Exception {
		measure(KeyTable.MEMORY, List.of(CounterProduct.MEMBERSHIP, CounterProduct.HAZELCAST_FEW_THREADS),
				KeyTable.MEMORY.loads().stream().filter((load) -> load.layout().jvms() > 1));
	}

	private void measure(KeyTable table, List<CounterProduct> products, Stream<KeyLoad> loads) throws Exception {
		List<KeyLoad> small = loads.map(KeyLoad::shrunk).toList();

		new KeyComparison(table, Effort.SMOKE, this.results).measure(products, small);

		assertThat(small).isNotEmpty()
			.allSatisfy((load) -> assertThat(products).allSatisfy(
					(product) -> assertThat(this.results.sample(product.title(), Figure.PER_SECOND.metric(load)).min())
						.isPositive()));
	}

}
