package io.membership.benchmark;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Counts in the database alone. A member is only a connection pool, and owns no key. */
final class SqlKeyedCounters implements KeyedCounters {

	private final List<CounterTable> tables;

	private final boolean locks;

	SqlKeyedCounters(CounterSetup setup) {
		this.tables = Stream.generate(() -> Objects.requireNonNull(setup.openTable())).limit(setup.members()).toList();
		this.locks = setup.product() == CounterProduct.SQL_LOCK;
	}

	/** Blocks, because JDBC has no asynchronous API. */
	@Override
	public CompletableFuture<Long> add(int member, String key, Addition addition) {
		CounterTable table = this.tables.get(member);
		return CompletableFuture
			.completedFuture(this.locks ? table.lockAndApply(key, addition) : table.add(key, addition.amount()));
	}

	@Override
	public boolean isOwner(int member, String key) {
		return false;
	}

	@Override
	public boolean isSettled(int members) {
		return true;
	}

	@Override
	public int seedPort() {
		return 0;
	}

}
