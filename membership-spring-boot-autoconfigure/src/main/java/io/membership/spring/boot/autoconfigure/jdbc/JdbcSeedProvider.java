package io.membership.spring.boot.autoconfigure.jdbc;

import java.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.membership.MemberUri;
import io.membership.Seed;
import io.membership.SeedProvider;
import io.membership.concurrent.Threads;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.UncategorizedSQLException;

/**
 * Discovers seed nodes through a database table. Each lookup first registers or renews
 * this node's row, and then reads the unexpired rows of all nodes.
 * <p>
 * Clock skew does not prevent discovery. If node A's clock is ahead of node B's, A may
 * consider B's row expired. However, B then considers A's row recent, so B contacts A.
 */
final class JdbcSeedProvider implements SeedProvider, DisposableBean {

	/**
	 * The age at which a row is ignored. It is four times the longest interval at which a
	 * node renews its row.
	 */
	static final Duration EXPIRY = Duration.ofMinutes(2);

	/**
	 * The age at which any node deletes a row. The value is high to tolerate clock skew.
	 * To a node whose clock is hours ahead, even the rows of running nodes look hours
	 * old. That node must not delete those rows.
	 */
	static final Duration RETENTION = Duration.ofDays(1);

	private static final long REMOVAL_TIMEOUT_MILLIS = TimeUnit.SECONDS.toMillis(1);

	private static final Logger logger = LoggerFactory.getLogger(JdbcSeedProvider.class);

	private final SeedTable table;

	private final SeedTableInitializer schema;

	private final String clusterName;

	private final Set<String> acceptedClusterNames;

	private final Supplier<MemberUri> localUri;

	private final Clock clock;

	/**
	 * The URI that this node has registered, or {@code null} before the first lookup.
	 */
	private volatile @Nullable MemberUri registeredUri;

	/**
	 * Creates a provider, which does not connect until the first lookup.
	 * @param table the table in which nodes register
	 * @param schema creates the table if it is missing
	 * @param clusterName the name of this node's cluster
	 * @param acceptedClusterNames the names of all clusters whose members may be seeds
	 * @param localUri supplies this node's current URI
	 * @param clock the clock for the age of rows
	 */
	JdbcSeedProvider(SeedTable table, SeedTableInitializer schema, String clusterName, Set<String> acceptedClusterNames,
			Supplier<MemberUri> localUri, Clock clock) {
		this.table = table;
		this.schema = schema;
		this.clusterName = clusterName;
		this.acceptedClusterNames = Set.copyOf(acceptedClusterNames);
		this.localUri = localUri;
		this.clock = clock;
	}

	@Override
	public Collection<Seed> seeds() {
		try {
			return registerAndRead();
		}
		catch (BadSqlGrammarException | UncategorizedSQLException ex) {
			// SQL Server's driver reports a missing table as an uncategorized exception
			this.schema.create(ex);
			return registerAndRead();
		}
	}

	private Collection<Seed> registerAndRead() {
		long now = this.clock.millis();
		MemberUri current = this.localUri.get();
		MemberUri previous = this.registeredUri;
		boolean isNew = this.table.renew(this.clusterName, current.toString(), now);
		this.registeredUri = current;
		if (previous != null && !previous.equals(current)) {
			this.table.remove(this.clusterName, previous.toString());
		}
		if (isNew) {
			this.table.removeOlderThan(now - RETENTION.toMillis());
		}
		List<Seed> seeds = this.table.findUris(this.acceptedClusterNames, now - EXPIRY.toMillis())
			.stream()
			.flatMap(this::parse)
			.toList();
		if (previous == null) {
			logger.info(
					"Registered this node in the database table {}, which nodes use to find each other: "
							+ "otherNodes={}",
					this.table.name(), seeds.stream().filter((seed) -> !seed.equals(current)).count());
		}
		return seeds;
	}

	/** Parses a row, and skips an invalid one so that the other rows remain usable. */
	private Stream<Seed> parse(String text) {
		try {
			return Stream.of(Seed.parse(text));
		}
		catch (IllegalArgumentException ex) {
			logger.debug("Ignored a row with an invalid seed address in the table {}", this.table.name(), ex);
			return Stream.empty();
		}
	}

	/**
	 * Deletes this node's row, so that other nodes stop contacting this node. The method
	 * waits only briefly for the deletion, so that an unresponsive database does not
	 * block the shutdown.
	 */
	@Override
	public void destroy() throws InterruptedException {
		MemberUri last = this.registeredUri;
		if (last != null) {
			Thread removal = Threads.create("membership-" + last.port() + "-jdbc", () -> remove(last));
			removal.start();
			removal.join(REMOVAL_TIMEOUT_MILLIS);
		}
	}

	private void remove(MemberUri last) {
		try {
			this.table.remove(this.clusterName, last.toString());
		}
		catch (DataAccessException ex) {
			logger.debug("Could not delete this node's row from the seed table {}. The row will expire.",
					this.table.name(), ex);
		}
	}

	@Override
	public String toString() {
		return this.table.toString();
	}

}
