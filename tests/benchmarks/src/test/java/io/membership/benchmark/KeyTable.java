package io.membership.benchmark;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

import io.membership.benchmark.KeyCallers.Style;
import io.membership.benchmark.KeyLoad.Layout;
import io.membership.benchmark.KeyRound.Figure;

import static io.membership.benchmark.CounterProduct.HAZELCAST;
import static io.membership.benchmark.CounterProduct.MEMBERSHIP;

/**
 * The tables of calls by key. Each is measured alone, and has its own file of results.
 */
enum KeyTable {

	/** Each change is in PostgreSQL before its reply. */
	SAVES,

	/** Each handler blocks for 2 ms. */
	BLOCKING,

	/** The handlers only increment a counter. */
	MEMORY,

	/** The same with many members, many keys, or large requests. */
	SIZES;

	String id() {
		return name().toLowerCase(Locale.ROOT);
	}

	String fileName() {
		return "key-" + id() + ".tsv";
	}

	/** Returns the rows. The ratios compare the first with each of the peers. */
	List<CounterProduct> products() {
		return switch (this) {
			case SAVES -> List.of(MEMBERSHIP, HAZELCAST, CounterProduct.SQL_LOCK, CounterProduct.SQL_UPDATE);
			case BLOCKING -> List.of(MEMBERSHIP, HAZELCAST, CounterProduct.HAZELCAST_OFFLOADED,
					CounterProduct.HAZELCAST_OFFLOADED_TO_POOL, CounterProduct.HAZELCAST_MANY_THREADS);
			case MEMORY ->
				List.of(MEMBERSHIP, CounterProduct.MEMBERSHIP_VIRTUAL, HAZELCAST, CounterProduct.HAZELCAST_FEW_THREADS);
			case SIZES -> List.of(MEMBERSHIP, HAZELCAST);
		};
	}

	/** Each JVM needs its own warm-up, so only the default settings run in several. */
	List<CounterProduct> products(Layout layout) {
		return (layout.jvms() > 1) ? List.of(MEMBERSHIP, HAZELCAST) : products();
	}

	/** Returns the columns, in the order in which they are measured. */
	List<KeyLoad> loads() {
		KeyLoad few = KeyLoad.of(200);
		return switch (this) {
			case SAVES -> Stream.of(10_000, 20, 1).map((keys) -> KeyLoad.of(keys).calledBy(Style.WAITING)).toList();
			case BLOCKING -> List.of(KeyLoad.of(10_000).blocking(2), few.blocking(2));
			case MEMORY -> List.of(few, KeyLoad.of(1), few.calledBy(Style.WAITING).titled("waiting callers"),
					few.calledBy(Style.ONE_REMOTE).titled("one remote call, µs"), KeyLoad.of(200_000),
					few.on(new Layout(3, 1)).titled("a JVM for each member"));
			case SIZES -> List.of(few.padded(64_000).titled("requests of 64 kB"), KeyLoad.of(1_000_000),
					KeyLoad.of(2_000).on(new Layout(1, 30)).titled("30 members"));
		};
	}

	/** Returns the figure that the table shows for a load. */
	Figure figure(KeyLoad load) {
		return switch (this) {
			case SAVES, BLOCKING -> Figure.PER_SECOND;
			case MEMORY, SIZES -> (load.style() == Style.ONE_REMOTE) ? Figure.DELAY : Figure.PER_CPU_SECOND;
		};
	}

}
