package io.membership.exclusive.contract;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

import javax.sql.DataSource;

import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.SeedProvider;
import io.membership.exclusive.contract.ShopApplication.Exports;
import io.membership.exclusive.contract.ShopApplication.Imports;
import io.membership.exclusive.contract.ShopApplication.Jobs;
import io.membership.exclusive.contract.ShopApplication.Mails;
import io.membership.exclusive.contract.ShopApplication.Newsletter;
import io.membership.exclusive.contract.ShopApplication.Reports;
import io.membership.node.NodeEngine;
import io.membership.spring.boot.autoconfigure.jdbc.MembershipJdbcAutoConfiguration;
import io.membership.spring.boot.exclusive.Exclusive;
import io.membership.spring.boot.exclusive.ExclusiveWork;
import io.membership.spring.boot.exclusive.Heir;
import io.membership.spring.boot.exclusive.JobRun;
import io.membership.spring.boot.exclusive.JobStatus;
import io.membership.spring.boot.exclusive.Lease;
import io.membership.spring.boot.exclusive.WorkStatus;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.FileSystemResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.util.StringUtils;

import static io.membership.exclusive.contract.DatabaseContract.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;

/**
 * Verifies that the current version opens the tables that earlier releases wrote. The
 * header of each file in {@code tests/compatibility/tables} says what happened to its
 * jobs.
 */
abstract class StoredTablesContract {

	/** The trigger time of the stored runs of {@link ShopApplication#RARELY}. */
	private static final Instant LEAP_DAY = Instant.parse("2024-02-29T00:00:00Z");

	/** The trigger time of the stored run of the yearly job. */
	private static final Instant NEW_YEAR = Instant.parse("2027-01-01T00:00:00Z");

	private final DatabaseVendor vendor;

	private final TestDatabase database;

	private final List<Call> calls = new CopyOnWriteArrayList<>();

	private final List<String> orders = new CopyOnWriteArrayList<>();

	private final List<Tuple> inherited = new CopyOnWriteArrayList<>();

	private ConfigurableApplicationContext context = new GenericApplicationContext();

	StoredTablesContract(TestDatabaseFactory databases) {
		this.vendor = databases.vendor();
		this.database = databases.create();
	}

	@AfterEach
	void stop() {
		this.context.close();
		this.database.close();
	}

	@ParameterizedTest
	@ValueSource(ints = { 5, 13, 14, 15 })
	void historyListsEveryStoredRun(int release) {
		upgradeFrom(release);
		start(Reports.class);
		assertThat(history("reports")).containsExactly(tuple("reports.write", "request", 2L, "completed", null, true),
				tuple("reports.write", "schedule", 1L, "completed", null, true));
		assertThat(history("audits"))
			.containsExactly(tuple("jobs.audit", "schedule", 1L, "failed", "java.lang.IllegalStateException", false));
		assertThat(history("backups")).hasSize(2).endsWith(tuple("backups", "call", 1L, "completed", null, true));
	}

	@Test
	void storedRunKeepsItsTimesAndItsHolder() {
		upgradeFrom(5);
		start(Reports.class);
		assertThat(work().runs("reports")).endsWith(new JobRun("reports.write", LEAP_DAY, "schedule", 1, 0,
				"127.0.0.1:53685", 1, Instant.parse("2027-01-05T10:33:26.228Z"),
				Instant.parse("2027-01-05T10:33:26.280Z"), "completed", null, true));
	}

	@Test
	void storedRunOfANodeOnLoopbackNamesItsHost() {
		upgradeFrom(15);
		start(Reports.class);
		assertThat(work().runs("reports")).extracting(JobRun::holder)
			.containsExactly("127.0.0.1:41789@app1", "127.0.0.1:56370@app1");
	}

	/** Only the line {@code host/1} of the holder's session provides this name. */
	@Test
	void storedSessionOfANodeOnLoopbackNamesItsHost() {
		upgradeFrom(15);
		// A renewal in the future lets the stored session keep its locks
		this.database.jdbc.update("UPDATE MEMBERSHIP_SESSION SET RENEWED = ?",
				Instant.now().plus(Duration.ofHours(1)).toEpochMilli());
		startWithLease(Duration.ofMinutes(10));
		eventually().untilAsserted(() -> assertThat(work().status()).filteredOn(WorkStatus::work, "payouts")
			.extracting(WorkStatus::holder)
			.containsExactly("127.0.0.1:41789@app1"));
	}

	@ParameterizedTest
	@ValueSource(ints = { 3, 5, 13, 14, 15 })
	void fencingTokenContinuesFromTheStoredOne(int release) {
		upgradeFrom(release);
		start();
		eventually().until(() -> work().run("backups", (_) -> record("backups")));
		assertThat(calls("backups")).extracting(Call::fencingToken).containsExactly(3L);
	}

	@ParameterizedTest
	@ValueSource(ints = { 3, 5, 13, 14, 15 })
	void triggerTimeThatHasCompletedFailedOrCommittedIsNotRunAgain(int release) {
		upgradeFrom(release);
		start(Reports.class);
		for (String lockName : List.of("reports", "audits", "invoices")) {
			assertThat(nextRun(lockName).triggerTime()).as(lockName).isAfter(LEAP_DAY);
		}
	}

	/** Release 3 has no run history, so only the scheduler's call starts the run. */
	@Test
	void jobThatWasKilledBeforeItsFirstCommitIsStillDue() {
		upgradeFrom(3);
		start();
		eventually().until(() -> {
			trigger();
			return !calls("payouts").isEmpty();
		});
	}

	@ParameterizedTest
	@ValueSource(ints = { 5, 13, 14, 15 })
	void runThatWasKilledBeforeItsFirstCommitIsRepeated(int release) {
		upgradeFrom(release);
		start();
		assertThat(awaitCall("payouts")).isEqualTo(new Call("payouts", NEW_YEAR, 2, 3));
	}

	@ParameterizedTest
	@ValueSource(ints = { 5, 13, 14, 15 })
	void runThatWasKilledAfterACommitIsReportedAsInterrupted(int release) {
		upgradeFrom(release);
		start();
		eventually().untilAsserted(() -> {
			assertThat(history("invoices"))
				.containsExactly(tuple("jobs.invoice", "schedule", 2L, "interrupted", "holder-gone", true));
			assertThat(jobs("invoices")).extracting(JobStatus::interrupted).containsExactly(true);
		});
	}

	@ParameterizedTest
	@CsvSource({ "5, exports, stopped-for-shutdown", "13, exports, stopped", "13, mails, declined",
			"14, exports, stopped", "15, exports, stopped" })
	void runThatStoppedForAHandoverIsContinued(int release, String lockName, String reason) {
		upgradeFrom(release);
		start(Exports.class, Mails.class, Newsletter.class);
		eventually().untilAsserted(() -> assertThat(work().runs(lockName))
			.extracting(JobRun::triggerTime, JobRun::attempt, JobRun::outcome, JobRun::reason)
			.endsWith(tuple(LEAP_DAY, 2, "completed", null), tuple(LEAP_DAY, 1, "interrupted", reason)));
	}

	/** The stored run has completed, so only the session shows that its loop had not. */
	@ParameterizedTest
	@ValueSource(ints = { 14, 15 })
	void loopThatWasKilledBetweenTwoCallsIsReportedAsInterrupted(int release) {
		upgradeFrom(release);
		start(Mails.class, Newsletter.class);
		eventually().untilAsserted(() -> {
			assertThat(work().runs("mails")).filteredOn(JobRun::triggerTime, LEAP_DAY)
				.extracting(JobRun::attempt, JobRun::outcome, JobRun::reason)
				.containsExactly(tuple(2, "interrupted", "holder-gone"), tuple(1, "interrupted", "declined"));
			assertThat(jobs("mails")).extracting(JobStatus::interrupted).containsExactly(true);
		});
	}

	/**
	 * A server that has restarted may give the stored ids to other connections. They are
	 * the ids of the run's connection and of the dedicated one.
	 */
	@ParameterizedTest
	@CsvSource({ "14, 6754 6750", "15, 10397 10391" })
	void transactionOfAnotherConnectionWithAStoredIdSurvivesTheTakeover(int release, String ids) throws SQLException {
		upgradeFrom(release);
		String stored = " connection/1 %s payouts".formatted(ids);
		try (Connection writing = this.database.unpooled().getConnection();
				Connection idle = this.database.unpooled().getConnection()) {
			assertThat(this.database.jdbc.update(
					"UPDATE MEMBERSHIP_SESSION SET WANTS = REPLACE(WANTS, ?, ?) WHERE POSITION(? IN WANTS) > 0", stored,
					" connection/1 %s %s payouts".formatted(idOf(writing), idOf(idle)), stored))
				.isOne();
			writing.setAutoCommit(false);
			jdbcOn(writing).update("INSERT INTO line VALUES (1)");
			start();
			awaitCall("payouts");
			writing.commit();
		}
		assertThat(this.database.lines()).isOne();
	}

	@ParameterizedTest
	@ValueSource(ints = { 13, 14, 15 })
	void runBeyondItsTimeLimitIsNotRepeated(int release) {
		upgradeFrom(release);
		start(Imports.class);
		nextRun("imports");
		assertThat(work().runs("imports")).filteredOn(JobRun::triggerTime, LEAP_DAY)
			.extracting(JobRun::outcome, JobRun::reason)
			.containsExactly(tuple("interrupted", "time-limit"));
	}

	/** Only the stored binding connects a job with another name and another schedule. */
	@ParameterizedTest
	@ValueSource(ints = { 5, 13, 14, 15 })
	void renamedAndRescheduledJobKeepsItsHistory(int release) {
		upgradeFrom(release);
		start(Summaries.class);
		awaitLock("reports");
		eventually().untilAsserted(() -> assertThat(work().runs("reports")).extracting(JobRun::job)
			.hasSizeGreaterThanOrEqualTo(2)
			.containsOnly("summaries.summarize"));
	}

	@ParameterizedTest
	@CsvSource({ "3, 4598832239064508160, 127.0.0.1:60888", "5, 4437308514906342510, 127.0.0.1:41359",
			"13, 4745967376208730335, 127.0.0.1:41181", "14, 5624047067029352213, 127.0.0.1:55954",
			"15, 563713823528154677, 127.0.0.1:41789" })
	void heirInheritsFromTheKilledProcessAfterItsLease(int release, long processId, String uri) {
		upgradeFrom(release);
		startWithLease(Duration.ofSeconds(3));
		eventually().untilAsserted(() -> assertThat(this.inherited).contains(tuple(processId, uri)));
	}

	@ParameterizedTest
	@ValueSource(ints = { 3, 5, 13, 14, 15 })
	void pendingPublicationOfTheKilledProcessIsResubmitted(int release) {
		upgradeFrom(release);
		start();
		eventually().untilAsserted(() -> assertThat(this.orders).containsOnly("order 42"));
	}

	/** The node is a mock, because a real one would contact the stored address. */
	@ParameterizedTest
	@CsvSource({ "3, 127.0.0.1:60888", "5, 127.0.0.1:41359", "13, 127.0.0.1:41181", "14, 127.0.0.1:55954",
			"15, 127.0.0.1:41789" })
	void nodeThatStillRenewsItsRowIsFoundAsASeed(int release, String uri) {
		upgradeFrom(release);
		// A seed's row expires after two minutes, so the stored time is of no use
		this.database.jdbc.update("UPDATE MEMBERSHIP_SEED SET RENEWED = ?",
				Instant.now().plus(Duration.ofHours(1)).toEpochMilli());
		Membership node = mock(Membership.class, RETURNS_DEEP_STUBS);
		NodeEngine engine = mock(NodeEngine.class, RETURNS_DEEP_STUBS);
		given(node.unwrap(NodeEngine.class)).willReturn(engine);
		given(node.myself().uri()).willReturn(MemberUri.parse("127.0.0.1:3301"));
		new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(MembershipJdbcAutoConfiguration.class))
			.withBean(Membership.class, () -> node)
			.withBean(DataSource.class, this.database::unpooled)
			.withPropertyValues("membership.jdbc.enabled=true", "membership.jdbc.initialize-schema=never",
					"membership.cluster-name=shop")
			.run((started) -> assertThat(started.getBean(SeedProvider.class).seeds()).map(Object::toString)
				.contains(uri));
	}

	/** Loads the tables of a release, and runs the current schema scripts on them. */
	private void upgradeFrom(int release) {
		this.database.execute(new FileSystemResource("../../compatibility/tables/release-%02d.sql".formatted(release)));
		this.database.execute(new ClassPathResource(
				"io/membership/spring/boot/autoconfigure/jdbc/schema-" + this.vendor.platform + ".sql"));
		this.database.execute(new ClassPathResource(this.vendor.script("")));
		this.database.execute(new ClassPathResource(this.vendor.script("runs-")));
	}

	/**
	 * Starts the application with {@link Jobs} and the given beans. It does not wait for
	 * the lease of the killed process to pass, and its own lease is long enough not to
	 * expire on a slow machine.
	 */
	private void start(Class<?>... beans) {
		this.database.jdbc.update("UPDATE MEMBERSHIP_SESSION SET ENDED = 'silent'");
		startWithLease(Duration.ofMinutes(10), beans);
	}

	private void startWithLease(Duration lease, Class<?>... beans) {
		this.context = new SpringApplicationBuilder(ShopApplication.class)
			.initializers((GenericApplicationContext shop) -> {
				shop.registerBean("body", Body.class, () -> this::record);
				shop.registerBean("heir", Heir.class, () -> (id, uri) -> this.inherited.add(tuple(id, uri)));
				shop.registerBean("jobs", Jobs.class);
				for (Class<?> bean : beans) {
					shop.registerBean(StringUtils.uncapitalize(bean.getSimpleName()), bean);
				}
			})
			.properties("spring.application.name=shop", "spring.datasource.url=" + this.database.url(),
					"spring.datasource.username=root", "spring.batch.jdbc.initialize-schema=never",
					"spring.modulith.events.jdbc.schema-initialization.enabled=false", "membership.enabled=false",
					"membership.exclusive.initialize-schema=never", "membership.exclusive.lease=" + lease,
					"membership.exclusive.commit-timeout=" + lease.dividedBy(2),
					"membership.exclusive.inherit-event-publications=true")
			.run();
	}

	private void record(String name) {
		if (name.startsWith("order")) {
			this.orders.add(name);
			return;
		}
		Lease lease = Lease.current();
		this.calls.add(new Call(name, lease.triggerTime(), lease.attempt(), lease.epoch()));
	}

	/**
	 * Calls a job as its scheduler would, requests a run, and returns the first run that
	 * starts. A run that is due starts before the requested one.
	 */
	private Call nextRun(String lockName) {
		awaitLock(lockName);
		trigger();
		eventually().ignoreExceptions().until(() -> !work().requestRun(lockName, null).isEmpty());
		return awaitCall(lockName);
	}

	private void trigger() {
		this.context.getBean(ScheduledTaskHolder.class)
			.getScheduledTasks()
			.forEach((task) -> task.getTask().getRunnable().run());
	}

	/** Waits for a takeover, after which the lock's row names this process. */
	private void awaitLock(String lockName) {
		eventually().until(() -> this.database.number("SELECT SESSION_ID FROM MEMBERSHIP_WORK WHERE NAME = ?",
				lockName) == work().processId());
	}

	private Call awaitCall(String lockName) {
		return eventually().until(() -> calls(lockName), (found) -> !found.isEmpty()).getFirst();
	}

	private List<Call> calls(String lockName) {
		return this.calls.stream().filter((call) -> call.lockName().equals(lockName)).toList();
	}

	private List<Tuple> history(String lockName) {
		return work().runs(lockName)
			.stream()
			.map((run) -> tuple(run.job(), run.cause(), run.epoch(), run.outcome(), run.reason(), run.committed()))
			.toList();
	}

	private List<JobStatus> jobs(String lockName) {
		return work().status()
			.stream()
			.filter((status) -> status.work().equals(lockName))
			.flatMap((status) -> status.jobs().stream())
			.toList();
	}

	private long idOf(Connection connection) {
		return Objects.requireNonNull(jdbcOn(connection).queryForObject(this.vendor.connectionId, Long.class));
	}

	private static JdbcTemplate jdbcOn(Connection connection) {
		return new JdbcTemplate(new SingleConnectionDataSource(connection, true));
	}

	private ExclusiveWork work() {
		return this.context.getBean(ExclusiveWork.class);
	}

	private record Call(String lockName, Instant triggerTime, int attempt, long fencingToken) {
	}

	interface Body extends Consumer<String> {

	}

	/** The successor of {@link Reports}, with another name and another schedule. */
	static class Summaries {

		@Scheduled(cron = "@monthly", zone = "UTC")
		@Exclusive("reports")
		void summarize() {
		}

	}

}
