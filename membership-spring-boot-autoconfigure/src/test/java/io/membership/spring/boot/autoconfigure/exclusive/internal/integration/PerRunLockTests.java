package io.membership.spring.boot.autoconfigure.exclusive.internal.integration;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Stream;

import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ConnectionTurns;
import io.membership.spring.boot.exclusive.Exclusive;
import io.membership.spring.boot.exclusive.JobRun;
import io.membership.spring.boot.exclusive.Lease;
import io.membership.spring.boot.exclusive.LeaseLostException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.context.annotation.Import;
import org.springframework.dao.DataAccessException;
import org.springframework.scheduling.annotation.Scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

/** Tests {@link Exclusive#keepLock()}. */
class PerRunLockTests extends AbstractJobInstanceTests {

	@Test
	void callRunsOnAnyInstanceUnlessARunIsInProgress() {
		Instance one = new Instance(Reports.class);
		Instance other = new Instance(Reports.class);
		assertThat(Stream.of(one, other, one).flatMap((instance) -> build(instance).stream())).containsExactly(1L, 2L,
				3L);

		Future<?> _ = one.hangIn(() -> build(one));

		assertThat(build(one)).isEmpty();
		assertThat(build(other)).isEmpty();
	}

	@Test
	void runThatHasLostTheLockCannotCommit() {
		Instance only = new Instance(Reports.class);
		only.step = () -> {
			this.jdbc.update("UPDATE MEMBERSHIP_WORK SET EPOCH = EPOCH + 1, SESSION_ID = 1");
			only.commit();
		};

		assertThatExceptionOfType(LeaseLostException.class).isThrownBy(() -> build(only));
	}

	@Test
	void triggerTimeAndRequestEachRunOnceAndLeaveTheLockFree() {
		Instance one = new Instance(YearlyReports.class);
		Instance other = new Instance(YearlyReports.class);
		one.triggerScheduledTasks();
		other.triggerScheduledTasks();
		other.work.requestRun(LOCK, null);

		assertThat(one.awaitRuns(2)).extracting(JobRun::cause).containsExactly("request", "schedule");
		await().until(() -> one.heartbeat().work.status().get(0).holder() == null && one.meter("held") == 1);
	}

	@Test
	void triggerTimeThatANewVersionHasJustRunUnderAnotherNameIsSkipped() {
		Instance old = new Instance(YearlyReports.class);
		// No heartbeat of the old version comes between the start of the new one and its
		// run
		ConnectionTurns turns = old.work.coordinator().storage().turns();
		assertThatNoException().isThrownBy(() -> turns.takeFirst(() -> {
			this.jdbc.update("UPDATE MEMBERSHIP_JOB SET CALLER = REPLACE(CALLER, ' only', ' several')");
			Instance renamed = new Instance(RenamedReports.class);
			renamed.triggerScheduledTasks();
			assertThat(renamed.calls).hasSize(1);
			old.triggerScheduledTasks();
			return true;
		}));
		assertThat(old.calls).isEmpty();
	}

	@Test
	void runOfACrashedInstanceIsRepeatedWithoutAnotherCall() {
		Instance crashed = new Instance(YearlyReports.class);
		Instance other = new Instance(YearlyReports.class);
		Future<?> _ = crashed.hangIn(crashed::triggerScheduledTasks);
		crashed.work.stop();

		assertThat(other.awaitRuns(2)).extracting(JobRun::attempt, JobRun::reason)
			.containsExactly(tuple(2, null), tuple(1, "holder-gone"));
	}

	@Test
	@Tag("slow")
	void callOfANewInstanceWaitsForTheLeaseOfARunThatCrashedLongAgo() {
		Instance crashed = new Instance(Reports.class);
		build(crashed);
		crashed.context.close();
		this.jdbc.execute(
				"UPDATE MEMBERSHIP_SESSION SET ENDED = NULL, RENEWED = RENEWED - 60000; UPDATE MEMBERSHIP_RUN SET ENDED = NULL, OUTCOME = NULL; "
						+ "UPDATE MEMBERSHIP_WORK SET SESSION_ID = (SELECT ID FROM MEMBERSHIP_SESSION)");

		assertThat(build(
				new Instance(Reports.class, "membership.exclusive.lease=3s", "membership.exclusive.commit-timeout=1s")))
			.contains(2L);
	}

	@Test
	@Tag("slow")
	void loopOfAScheduledCallerStaysOnOneInstance() {
		Instance one = new Instance(PerRunCaller.class);
		Instance other = new Instance(PerRunCaller.class);
		other.context.getBean(Caller.class).between = List.of(other::heartbeat);
		one.context.getBean(Caller.class).between = List
			.of(() -> CompletableFuture.runAsync(other::triggerScheduledTasks, (task) -> new Thread(task).start())
				.join());
		one.triggerScheduledTasks();

		assertThat(one.awaitRuns(2)).extracting(JobRun::epoch).containsOnly(1L);
		assertThat(other.calls).isEmpty();
		assertThat(build(other)).isPresent();
	}

	@Test
	void callDuringAShutdownStillRuns() {
		Instance only = new Instance(Reports.class);
		only.work.coordinator().drain().join();

		assertThat(build(only)).isPresent();
	}

	@Test
	void callFailsWithoutTheDatabase() {
		Instance only = new Instance(Reports.class);
		this.jdbc.execute("ALTER TABLE MEMBERSHIP_SESSION DROP COLUMN RENEWED");

		assertThatExceptionOfType(DataAccessException.class).isThrownBy(() -> build(only)).withMessageContaining(LOCK);
	}

	@Test
	void expressionInTheNameFailsStartupAndWithoutTheAttributeWarns(CapturedOutput output) {
		assertThat(new Instance(KeptExpression.class).context.isActive()).isTrue();
		assertThat(output).containsOnlyOnce("Expressions are not evaluated");
		assertThatRuntimeException().isThrownBy(() -> new Instance(Reports.class, "lock=import-#{#tenant}"))
			.withStackTraceContaining("Reports.build() has the lock name 'import-#{#tenant}'");
	}

	@Test
	void firstCallThatIsSkippedForAnIdleHolderNamesTheAttribute(CapturedOutput output) {
		new Instance(Idle.class).acquireLock();
		Callee other = new Instance(Idle.class).context.getBean(Callee.class);
		other.pay();
		other.pay();

		assertThat(output).containsOnlyOnce("keepLock = false");
	}

	private static Optional<Long> build(Instance instance) {
		return instance.context.getBean(Reports.class).build();
	}

	static class Reports {

		@Autowired
		Instance instance;

		@Exclusive(value = "${lock:payouts}", keepLock = false)
		Optional<Long> build() {
			this.instance.perform();
			return Optional.of(Lease.current().epoch());
		}

	}

	static class YearlyReports {

		@Autowired
		Instance instance;

		@Scheduled(cron = "@yearly", zone = "UTC")
		@Exclusive(value = LOCK, keepLock = false)
		void build() {
			this.instance.perform();
		}

	}

	static class RenamedReports {

		@Autowired
		Instance instance;

		@Scheduled(cron = "@yearly", zone = "UTC")
		@Exclusive(value = LOCK, keepLock = false)
		void buildAll() {
			this.instance.perform();
		}

	}

	static class KeptExpression {

		@Exclusive("import-#{#tenant}")
		void load(String tenant) {
		}

	}

	@Import(Reports.class)
	static class PerRunCaller extends Caller {

	}

}
