package io.membership.benchmark;

import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * What one JVM of {@link KeyedCounters} starts.
 *
 * @param product the product and its settings
 * @param members the number of members in this JVM
 * @param seedPort the port of a member in another JVM, or 0 in the first JVM
 * @param databaseUrl the database that saves each change before its reply, or
 * {@code null} for counters in memory
 */
record CounterSetup(CounterProduct product, int members, int seedPort, @Nullable String databaseUrl) {

	private static final String NO_DATABASE = "-";

	static CounterSetup fromArguments(List<String> arguments) {
		return new CounterSetup(CounterProduct.valueOf(arguments.get(0)), Integer.parseInt(arguments.get(1)),
				Integer.parseInt(arguments.get(2)), arguments.get(3).equals(NO_DATABASE) ? null : arguments.get(3));
	}

	Object[] toArguments() {
		return new Object[] { this.product.name(), this.members, this.seedPort,
				(this.databaseUrl != null) ? this.databaseUrl : NO_DATABASE };
	}

	List<String> seeds() {
		return (this.seedPort == 0) ? List.of() : List.of(CachingApplication.HOST + ":" + this.seedPort);
	}

	/** Opens the connection pool of one member, if the counters have a database. */
	@Nullable CounterTable openTable() {
		return (this.databaseUrl != null) ? new CounterTable(this.databaseUrl, this.product) : null;
	}

}
