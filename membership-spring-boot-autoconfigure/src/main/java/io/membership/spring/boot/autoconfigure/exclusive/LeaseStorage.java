package io.membership.spring.boot.autoconfigure.exclusive;

import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.sql.DataSource;

import io.membership.spring.boot.autoconfigure.exclusive.LeaseSnapshot.Profile;
import io.membership.spring.boot.autoconfigure.exclusive.LeaseSnapshot.SessionRow;
import io.membership.spring.boot.autoconfigure.exclusive.LeaseSnapshot.WorkRow;
import io.membership.spring.boot.autoconfigure.internal.SchemaScript;
import io.membership.spring.boot.autoconfigure.internal.property.InvalidMembershipPropertyException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * The statements of the beats. Each carries its condition, so it does no harm if it
 * arrives late. Sessions and work have a table each: a session changes all the time, and
 * the row that guards lock must not.
 */
final class LeaseStorage {

	static final String DEFAULT_PREFIX = "MEMBERSHIP_";

	private static final Logger logger = LoggerFactory.getLogger(LeaseStorage.class);

	private static final String IS_OPEN = "EXISTS (SELECT 1 FROM {SESSION} WHERE ID = ? AND ENDED IS NULL)";

	private static final Pattern TABLE = Pattern.compile("\\{([A-Z]+)}");

	private final DataSource dataSource;

	private final KeptConnection connection;

	private final MembershipExclusiveProperties properties;

	/** A refresh of the properties must not change the judge. */
	private final String prefix;

	private volatile @Nullable Dialect dialect;

	LeaseStorage(DataSource dataSource, MembershipExclusiveProperties properties) {
		this.dataSource = dataSource;
		this.connection = new KeptConnection(dataSource);
		this.properties = properties;
		this.prefix = properties.getTablePrefix();
	}

	DataSource dataSource() {
		return this.dataSource;
	}

	Dialect dialect() {
		return Objects.requireNonNull(this.dialect, "The database has not answered yet");
	}

	/** Puts in the names of tables and the time. Thread-safe. */
	String sql(String template) {
		return TABLE.matcher(template)
			.replaceAll((name) -> Matcher
				.quoteReplacement(name.group(1).equals("NOW") ? dialect().now : this.prefix + name.group(1)));
	}

	/** Makes sure that the database can judge, and has the tables. */
	void prepare() throws SQLException {
		DatabaseMetaData database = this.connection.get().getMetaData();
		this.dialect = Dialect.of(database);
		if (this.dialect == null) {
			throw new InvalidMembershipPropertyException(MembershipExclusiveProperties.PREFIX + ".data-source",
					this.properties.getDataSource(),
					"Exclusive work relies on row locks and a clock that it does not know in "
							+ database.getDatabaseProductName(),
					"Name a DataSource of PostgreSQL, MySQL, MariaDB or H2.");
		}
		if (!exist()) {
			SchemaScript script = new SchemaScript(LeaseStorage.class, dialect().script,
					new SingleConnectionDataSource(this.connection.get(), true));
			if (!script.isWanted(this.properties.getInitializeSchema())) {
				throw new InvalidMembershipPropertyException(
						MembershipExclusiveProperties.PREFIX + ".initialize-schema",
						this.properties.getInitializeSchema(),
						sql("Exclusive work cannot read the tables {SESSION}, {WORK}, {CRON} and {TASK}"),
						"Set it to 'always', or create them as " + script + " does.");
			}
			if (script.isInMemory()) {
				logger.warn(
						"The database that judges exclusive work is in the memory of this process, so it keeps no other process from that work");
			}
			script.run(DEFAULT_PREFIX, this.prefix);
		}
	}

	private boolean exist() throws SQLException {
		try {
			numbers("SELECT 1 FROM {SESSION}, {WORK}, {CRON}, {TASK} WHERE 1 = 0");
			return true;
		}
		catch (SQLException ex) {
			if (isMissingTable(ex)) {
				return false;
			}
			throw ex;
		}
	}

	/** The last one is H2's for a missing schema. */
	static boolean isMissingTable(SQLException ex) {
		return String.valueOf(ex.getSQLState()).matches("42...|3[DF]000|90079");
	}

	void open(long session, Profile profile) throws SQLException {
		write("INSERT INTO {SESSION} (RENEWED, URI, BOOT_ID, OFFERS, WANTS, HEIR, ID) VALUES ({NOW}, ?, ?, ?, ?, ?, ?)",
				session, profile);
	}

	void renew(long session, Profile profile) throws SQLException {
		write("UPDATE {SESSION} SET RENEWED = {NOW}, URI = ?, BOOT_ID = ?, OFFERS = ?, WANTS = ?, HEIR = ? WHERE ID = ? AND ENDED IS NULL",
				session, profile);
	}

	private void write(String template, long session, Profile profile) throws SQLException {
		update(template, profile.uri(), profile.bootId(), String.join("\n", profile.offers()),
				String.join("\n", profile.wants()), profile.heir(), session);
	}

	LeaseSnapshot read() throws SQLException {
		Map<Long, SessionRow> sessions = new HashMap<>();
		Map<String, WorkRow> works = new HashMap<>();
		List<Long> times = this.connection.query(
				sql("SELECT {NOW}, ID, URI, BOOT_ID, RENEWED, ENDED, OFFERS, WANTS, HEIR FROM {SESSION}"
						+ " UNION ALL SELECT 0, SESSION_ID, NAME, EPOCH, SINCE, REASON, NULL, NULL, NULL FROM {WORK}"),
				(row, index) -> {
					long now = row.getLong(1);
					long id = row.getLong(2);
					if (now == 0) {
						works.put(row.getString(3), new WorkRow(row.getLong(4), id, row.getLong(5), row.getString(6)));
					}
					else {
						Profile profile = new Profile(row.getString(3), row.getLong(4), names(row.getString(7)),
								names(row.getString(8)), row.getString(9));
						sessions.put(id, new SessionRow(id, profile, row.getLong(5), row.getString(6)));
					}
					return now;
				});
		return new LeaseSnapshot(times.stream().reduce(0L, Math::max), sessions, works);
	}

	private static Set<String> names(@Nullable String lines) {
		return (lines != null) ? lines.lines().collect(Collectors.toSet()) : Set.of();
	}

	/** Ends a session, unless it was renewed after a time. */
	boolean end(long session, long renewed, SessionEndReason why) throws SQLException {
		return update("UPDATE {SESSION} SET ENDED = ? WHERE ID = ? AND RENEWED <= ? AND ENDED IS NULL", why.toString(),
				session, renewed);
	}

	void forget(long session) throws SQLException {
		update("DELETE FROM {SESSION} WHERE ID = ? AND ENDED IS NOT NULL", session);
	}

	void addWork(String work) throws SQLException {
		insert("INSERT INTO {WORK} (NAME, EPOCH, SESSION_ID, SINCE, REASON) VALUES (?, 0, 0, {NOW}, 'new')", work);
	}

	/**
	 * Tells whether somebody is between guard and commit. The beats must not wait for it.
	 */
	boolean isLocked(String work) throws SQLException {
		return numbers("SELECT EPOCH FROM {WORK} WHERE NAME = ? FOR UPDATE SKIP LOCKED", work).isEmpty();
	}

	/**
	 * Begins the next epoch, if the session of the taker is open and that of the holder
	 * is not.
	 */
	boolean take(String work, WorkRow seen, long session, String reason) throws SQLException {
		return update(
				"UPDATE {WORK} SET EPOCH = EPOCH + 1, SESSION_ID = ?, SINCE = {NOW}, REASON = ? WHERE NAME = ? AND EPOCH = ? AND "
						+ IS_OPEN + " AND NOT " + IS_OPEN,
				session, reason, work, seen.epoch(), session, seen.session());
	}

	void release(String work, WorkRow mine) throws SQLException {
		update("UPDATE {WORK} SET SESSION_ID = 0 WHERE NAME = ? AND EPOCH = ? AND SESSION_ID = ?", work, mine.epoch(),
				mine.session());
	}

	/**
	 * Returns the last time that was done, or 0, of each cron job that some work has had.
	 */
	Map<String, Long> done(String work) throws SQLException {
		return this.connection
			.query(sql("SELECT JOB, DONE FROM {CRON} WHERE WORK_NAME = ?"),
					(row, index) -> Map.entry(row.getString(1), row.getLong(2)), work)
			.stream()
			.collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
	}

	void addJob(String job, String work) throws SQLException {
		insert("INSERT INTO {CRON} (JOB, WORK_NAME, DONE) VALUES (?, ?, 0)", job, work);
	}

	void markDone(String job, long time, String work, long epoch) throws SQLException {
		update("UPDATE {CRON} SET DONE = ? WHERE JOB = ? AND (DONE < ? OR DONE > {NOW} + ?)"
				+ " AND EXISTS (SELECT 1 FROM {WORK} WHERE NAME = ? AND EPOCH = ?)", time, job, time,
				CronJob.HORIZON_MILLIS, work, epoch);
	}

	/** Another process may just have done the same. */
	private void insert(String template, Object... values) throws SQLException {
		try {
			update(template, values);
		}
		catch (SQLException ex) {
			if (!String.valueOf(ex.getSQLState()).startsWith("23")) {
				throw ex;
			}
		}
	}

	private boolean update(String template, @Nullable Object... values) throws SQLException {
		return this.connection.update(sql(template), values);
	}

	private List<Long> numbers(String template, Object... values) throws SQLException {
		return this.connection.query(sql(template), (row, index) -> row.getLong(1), values);
	}

	void disconnect() {
		this.connection.release();
	}

}
