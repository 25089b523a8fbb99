package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.JobDefinition;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesQuery.Known;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot.SessionProfile;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.MissingPrimaryKeyDetector.Table;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests what a repeated read of all tables fetches, on H2. */
class ExclusiveTablesQueryTests {

	private static final int OFFERS_INDEX = 16;

	private final VirtualTimeDatabase database = new VirtualTimeDatabase();

	private final LeaseStorage storage = new LeaseStorage(this.database.newDataSource(),
			() -> VirtualTimeDatabase.SETTINGS);

	private final List<String> fetchedOffers = new ArrayList<>();

	private int fetchedRows;

	private Known known = Known.NOTHING;

	@BeforeEach
	void connect() throws SQLException {
		this.storage.prepare(null, 0);
	}

	@AfterEach
	void close() {
		this.storage.close();
		this.database.close();
	}

	@Test
	void unchangedGroupCostsOneRow() throws SQLException {
		addCronRows();
		ExclusiveTablesSnapshot first = read();
		for (int i = 0; i < 2; i++) {
			assertThat(read().crons()).hasSize(1000).isEqualTo(first.crons());
			assertThat(this.fetchedRows).isEqualTo(RowGroups.COUNT);
		}
	}

	@Test
	void changedRowIsFetchedWithItsGroups() throws SQLException {
		addCronRows();
		read();
		this.database.execute("UPDATE MEMBERSHIP_CRON SET DONE = 5 WHERE JOB = 'job7'");
		assertThat(read().crons().get("job7").lastDoneTriggerTime()).isEqualTo(5);
		assertThat(this.fetchedRows).isLessThan(2 * RowGroups.COUNT);
	}

	@Test
	void deletedRowDisappears() throws SQLException {
		addCronRows();
		read();
		this.database.execute("DELETE FROM MEMBERSHIP_CRON WHERE JOB = 'job7'");
		assertThat(read().crons()).hasSize(999).doesNotContainKey("job7");
		this.database.execute("DELETE FROM MEMBERSHIP_CRON");
		assertThat(read().crons()).isEmpty();
	}

	@Test
	void storageUsesItsPreviousRead() throws SQLException {
		addCronRows();
		assertThat(this.storage.read(Set.of()).crons().get("job7"))
			.isSameAs(this.storage.read(Set.of()).crons().get("job7"));
	}

	@Test
	void duplicateIsReportedWhileItExists() throws SQLException {
		addCronRows();
		read();
		this.database.execute("ALTER TABLE MEMBERSHIP_CRON DROP PRIMARY KEY;"
				+ " INSERT INTO MEMBERSHIP_CRON VALUES ('job7', 'a', 0)");
		assertThat(read().tablesWithDuplicates()).containsExactly(Table.CRON);
		assertThat(read().tablesWithDuplicates()).containsExactly(Table.CRON);
	}

	@Test
	void bindingsAreInTheOrderOfTheirRows() throws SQLException {
		this.database.execute("INSERT INTO MEMBERSHIP_JOB SELECT X, ' binding/1', X, NULL, 'a b c only', 0, 0"
				+ " FROM SYSTEM_RANGE(100, 299)");
		read();
		assertThat(read().bindings()).map(JobBinding::key)
			.isEqualTo(IntStream.range(100, 300).mapToObj(String::valueOf).toList());
	}

	@Test
	void offersAreFetchedOnlyWhileTheirDigestIsNew() throws SQLException {
		this.storage.openSession(1, offering("a"));
		read();
		this.storage.openSession(2, offering("a"));
		assertThat(profile(2).offeredLocks()).contains("a");
		assertThat(this.fetchedOffers).isEmpty();
		this.storage.renew(2, offering("b"), read().openSession(2));
		assertThat(profile(2).offeredLocks()).contains("b").doesNotContain("a");
		assertThat(this.fetchedOffers).hasSize(1);
		assertThat(profile(2).requestedLocks()).containsExactly("wanted");
	}

	@ParameterizedTest
	@ValueSource(strings = { "NULL", "''", "'wanted'", "' offers/1 '" })
	void offersWithoutADigestAreAlwaysFetched(String wants) throws SQLException {
		this.storage.openSession(1, offering("a"));
		for (String offer : List.of("b", "c")) {
			read();
			this.database.execute("UPDATE MEMBERSHIP_SESSION SET OFFERS = '" + offer + "', WANTS = " + wants);
			assertThat(profile(1).offeredLocks()).containsExactly(offer);
		}
	}

	@Test
	void editedOffersDoNotStandForThoseOfAnotherSession() throws SQLException {
		this.storage.openSession(1, offering("a"));
		this.database.execute("UPDATE MEMBERSHIP_SESSION SET OFFERS = 'edited'");
		read();
		this.storage.openSession(2, offering("a"));
		assertThat(profile(2).offeredLocks()).contains("a");
	}

	@Test
	void renewalRestoresEditedOffers() throws SQLException {
		this.storage.openSession(1, offering("a"));
		read();
		this.database.execute("UPDATE MEMBERSHIP_SESSION SET OFFERS = 'edited'");
		assertThat(this.storage.renew(1, offering("a"), read().openSession(1))).isTrue();
		assertThat(this.database.texts("SELECT OFFERS FROM MEMBERSHIP_SESSION")).containsExactly("a");
	}

	@Test
	void sessionsWithTheSameOffersShareTheParsedJobs() throws SQLException {
		JobOffer offer = new JobOffer(JobDefinition.hash("job"), "version", 5);
		this.storage.openSession(1, offering(offer.entry()));
		this.storage.openSession(2, offering(offer.entry()));
		ExclusiveTablesSnapshot snapshot = read();
		assertThat(snapshot.offers("job", 1)).containsExactly(offer);
		assertThat(snapshot.openSession(1).jobOffers()).isSameAs(read().openSession(2).jobOffers());
	}

	@Test
	void rowsOfALockAreLookedUpWithoutAScan() throws SQLException {
		addCronRows();
		this.storage.openSession(1, offering("a"));
		ExclusiveTablesSnapshot snapshot = read();
		assertThat(snapshot.crons("a")).hasSize(1000).isSameAs(snapshot.crons("a"));
		assertThat(snapshot.sessionsAt("a:1")).hasSize(1).isSameAs(snapshot.sessionsAt("a:1"));
	}

	private void addCronRows() {
		this.database.execute("INSERT INTO MEMBERSHIP_CRON SELECT 'job' || X, 'a', 0 FROM SYSTEM_RANGE(1, 1000)");
	}

	private static SessionProfile offering(String entry) {
		return new SessionProfile("a:1", 0, Set.of(entry), Set.of("wanted"), null);
	}

	private SessionProfile profile(long session) throws SQLException {
		return read().openSession(session).profile();
	}

	private ExclusiveTablesSnapshot read() throws SQLException {
		ExclusiveTablesQuery query = ExclusiveTablesQuery.ofAll(SqlDialect.H2, Set.of("a"), this.known);
		this.fetchedOffers.clear();
		this.fetchedRows = this.storage.query(query.template(SqlDialect.H2), (row, index) -> {
			query.add(row);
			if (row.getString(OFFERS_INDEX) != null) {
				this.fetchedOffers.add(row.getString(OFFERS_INDEX));
			}
			return index;
		}, query.values()).size();
		this.known = query.known();
		return query.snapshot();
	}

}
