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
import io.membership.spring.boot.autoconfigure.internal.ContextTimer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.UncategorizedSQLException;

/**
 * Tells other nodes through a table where this one is, each time that it is asked who
 * they are.
 * <p>
 * Clocks may differ: whoever is late takes the entries of others for young ones, and
 * greets them. So of two nodes at least one finds the other.
 */
final class JdbcSeedProvider implements SeedProvider, DisposableBean {

	/** Four times as long as a node takes at most to renew its entry. */
	static final Duration EXPIRY = Duration.ofMinutes(2);

	/** Long enough that nobody loses its entry to a clock that is wrong by hours. */
	static final Duration REMOVAL = Duration.ofDays(1);

	private static final long PATIENCE = TimeUnit.SECONDS.toMillis(1);

	private static final Logger logger = LoggerFactory.getLogger(JdbcSeedProvider.class);

	private final SeedTable table;

	private final SeedTableSchema schema;

	private final String mesh;

	private final Set<String> meshes;

	private final Supplier<MemberUri> self;

	private final Clock clock;

	/** What the table has of this node. */
	private volatile @Nullable MemberUri entry;

	/**
	 * Creates a provider, which connects when it is asked.
	 * @param table where nodes say where they are
	 * @param schema creates the table
	 * @param mesh the name of this node's mesh
	 * @param meshes the names of all meshes whose members may be seeds
	 * @param self tells where this node is
	 * @param clock tells how old entries are
	 */
	JdbcSeedProvider(SeedTable table, SeedTableSchema schema, String mesh, Set<String> meshes, Supplier<MemberUri> self,
			Clock clock) {
		this.table = table;
		this.schema = schema;
		this.mesh = mesh;
		this.meshes = Set.copyOf(meshes);
		this.self = self;
		this.clock = clock;
	}

	@Override
	public Collection<Seed> seeds() {
		try {
			return exchange();
		}
		catch (BadSqlGrammarException | UncategorizedSQLException ex) {
			// What the driver of SQL Server says of a missing table is of no category
			this.schema.create(ex);
			return exchange();
		}
	}

	private Collection<Seed> exchange() {
		long now = this.clock.millis();
		MemberUri current = this.self.get();
		MemberUri before = this.entry;
		boolean isNew = this.table.renew(this.mesh, current.toString(), now);
		this.entry = current;
		if (before != null && !before.equals(current)) {
			this.table.remove(this.mesh, before.toString());
		}
		if (isNew) {
			this.table.removeOlderThan(now - REMOVAL.toMillis());
		}
		List<Seed> seeds = this.table.seeds(this.meshes, now - EXPIRY.toMillis())
			.stream()
			.flatMap(this::parsed)
			.toList();
		if (before == null) {
			logger.info("The {} has this node and {} more", this.table,
					seeds.stream().filter((seed) -> !seed.equals(current)).count());
		}
		return seeds;
	}

	/** One bad entry does not hide the others. */
	private Stream<Seed> parsed(String text) {
		try {
			return Stream.of(Seed.parse(text));
		}
		catch (IllegalArgumentException ex) {
			logger.debug("The {} has an entry that is no seed", this.table, ex);
			return Stream.empty();
		}
	}

	/**
	 * Removes the entry, so that nobody waits for an answer of this node. A database that
	 * hangs does not hold up the end of the application.
	 */
	@Override
	public void destroy() throws InterruptedException {
		MemberUri last = this.entry;
		if (last != null) {
			Thread removal = ContextTimer.daemon(() -> remove(last), "membership-" + last.port() + "-jdbc");
			removal.start();
			removal.join(PATIENCE);
		}
	}

	private void remove(MemberUri last) {
		try {
			this.table.remove(this.mesh, last.toString());
		}
		catch (DataAccessException ex) {
			logger.debug("The entry in the {} stays until it expires", this.table, ex);
		}
	}

	@Override
	public String toString() {
		return this.table.toString();
	}

}
