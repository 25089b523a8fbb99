package io.membership.exclusive.troubles;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.membership.exclusive.DatabaseServer;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * What the jobs have committed and what happened to them, and the verdict. The order of
 * commits is that of the database's own log. Thread-safe.
 */
final class Ledger {

	static final String ROLLING = "(rolling restart)";

	private final JdbcTemplate jdbc;

	private final boolean isPostgreSql;

	private final List<Incident> incidents = new ArrayList<>();

	Ledger(DatabaseServer database) {
		this.jdbc = new JdbcTemplate(new SingleConnectionDataSource(database.url("127.0.0.1"), true));
		this.isPostgreSql = database.product() == DatabaseServer.Product.POSTGRESQL;
		this.jdbc.execute(
				"CREATE TABLE ledger (job VARCHAR(20), team VARCHAR(20), epoch BIGINT, began BIGINT, ended BIGINT)");
		this.jdbc.execute("CREATE INDEX recent ON ledger (began)");
		this.jdbc.execute(
				"CREATE TABLE shedlock (name VARCHAR(64) PRIMARY KEY, lock_until TIMESTAMP(3) NULL, locked_at TIMESTAMP(3) NULL, locked_by VARCHAR(255))");
		if (this.isPostgreSql) {
			this.jdbc.execute("SELECT pg_create_logical_replication_slot('commits', 'test_decoding')");
		}
	}

	synchronized String holder(String team) {
		return String.join("", this.jdbc.queryForList(
				"SELECT URI FROM " + team + "_SESSION JOIN " + team + "_WORK ON ID = SESSION_ID", String.class));
	}

	synchronized boolean hasRun(String team, long since) {
		return !this.jdbc
			.queryForList("SELECT 1 FROM ledger WHERE job = 'exclusive' AND team = ? AND began > ?", team, since)
			.isEmpty();
	}

	synchronized void add(Incident incident) {
		this.incidents.add(incident);
		List<Booking> recent = bookings("exclusive", incident.team(), incident.began() - 5000);
		System.out.printf("%tT %s %s: %d ms without work, %d new epochs, %d failed runs%n", incident.began(),
				incident.team(), incident.kind(), incident.gap(recent), incident.epochs(recent), incident.failedRuns());
	}

	private List<Booking> bookings(String job, String team, long since) {
		return this.jdbc.query(
				"SELECT epoch, began, ended FROM ledger WHERE job = ? AND team = ? AND began > ? ORDER BY began",
				(row, i) -> new Booking(row.getLong(1), row.getLong(2), row.getLong(3)), job, team, since);
	}

	private Map<String, List<Booking>> byTeam(String job) {
		return this.incidents.stream()
			.map(Incident::team)
			.distinct()
			.collect(Collectors.toMap((team) -> team, (team) -> bookings(job, team, 0)));
	}

	/** Prints the figures, and fails unless the guarantee held. Times are not judged. */
	synchronized void judge() {
		Map<String, List<Booking>> ours = byTeam("exclusive");
		Map<String, List<Booking>> theirs = byTeam("shedlock");
		String format = "%-22s %5s %10s %11s %24s %24s%n";
		System.out.printf(format, "trouble", "n", "new epochs", "failed runs", "gap in s: median 95% max",
				"with ShedLock");
		new TreeMap<>(this.incidents.stream().collect(Collectors.groupingBy(Incident::kind)))
			.forEach((kind, all) -> System.out.printf(format, kind, all.size(),
					all.stream().mapToLong((incident) -> incident.epochs(ours.get(incident.team()))).sum(),
					all.stream().mapToInt(Incident::failedRuns).sum(), gaps(all, ours), gaps(all, theirs)));
		System.out.printf("Committed runs that overlap: %d, with ShedLock %d%n", overlaps(ours), overlaps(theirs));
		checkOrder();
		assertThat(overlaps(ours)).as("runs that overlap").isZero();
		assertThat(this.incidents).as("runs that a rolling restart rolled back")
			.isNotEmpty()
			.noneMatch((incident) -> incident.kind().equals(ROLLING) && incident.failedRuns() > 0);
	}

	private static String gaps(List<Incident> incidents, Map<String, List<Booking>> bookings) {
		double[] gaps = incidents.stream()
			.mapToDouble((incident) -> incident.gap(bookings.get(incident.team())) / 1000.0)
			.filter((gap) -> gap > 0)
			.sorted()
			.toArray();
		return (gaps.length == 0) ? "-" : "%6.2f %6.2f %6.2f".formatted(gaps[gaps.length / 2],
				gaps[gaps.length * 95 / 100], gaps[gaps.length - 1]);
	}

	private static long overlaps(Map<String, List<Booking>> bookings) {
		return bookings.values()
			.stream()
			.mapToLong((runs) -> IntStream.range(1, runs.size())
				.filter((i) -> runs.get(i).began() < runs.get(i - 1).ended())
				.count())
			.sum();
	}

	/** Each commit must have the epoch that began last before it. */
	private void checkOrder() {
		Pattern booking = Pattern.compile("ledger.*'exclusive'.*'(team\\d+)'\\D+(\\d+)");
		Pattern takeover = Pattern.compile("(?:_work: UPDATE|SET EPOCH).*'(team\\d+)'\\D+(\\d+)");
		Map<String, Long> epochs = new HashMap<>();
		List<String> late = new ArrayList<>();
		long commits = 0;
		for (String entry : this.jdbc.query(this.isPostgreSql
				? "SELECT data AS info FROM pg_logical_slot_get_changes('commits', NULL, NULL)" : "SHOW BINLOG EVENTS",
				(row, i) -> String.valueOf(row.getString("info")))) {
			Matcher found = takeover.matcher(entry);
			if (found.find()) {
				// MariaDB shows the statement, which names the epoch before
				epochs.merge(found.group(1), Long.parseLong(found.group(2)) + (this.isPostgreSql ? 0 : 1), Math::max);
			}
			else if (found.reset().usePattern(booking).find()) {
				commits++;
				if (!Long.valueOf(found.group(2)).equals(epochs.get(found.group(1)))) {
					late.add(entry);
				}
			}
		}
		System.out.printf("Commits: %d, after a newer epoch began: %d. Epochs: %s%n", commits, late.size(), epochs);
		assertThat(late).as("commits after a newer epoch began").isEmpty();
		assertThat(commits).as("commits in the log")
			.isEqualTo(this.jdbc.queryForObject("SELECT COUNT(*) FROM ledger WHERE job = 'exclusive'", Long.class));
	}

	record Booking(long epoch, long began, long ended) {
	}

	record Incident(String team, String kind, long began, long ended, int failedRuns) {

		/**
		 * Returns the longest time between the ends of two runs, unless it began long
		 * before.
		 */
		long gap(List<Booking> runs) {
			return during(runs).mapToLong((i) -> runs.get(i).ended() - runs.get(i - 1).ended()).max().orElse(0);
		}

		long epochs(List<Booking> runs) {
			return during(runs).mapToLong((i) -> runs.get(i).epoch() - runs.get(i - 1).epoch()).sum();
		}

		private IntStream during(List<Booking> runs) {
			return IntStream.range(1, runs.size())
				.filter((i) -> runs.get(i).ended() > this.began && runs.get(i - 1).ended() > this.began - 1000
						&& runs.get(i - 1).ended() < this.ended - 750);
		}

	}

}
