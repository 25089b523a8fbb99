package io.membership.spring.boot.autoconfigure.internal.exclusive.integration;

import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.Year;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;

import javax.sql.DataSource;

import io.membership.spring.boot.autoconfigure.exclusive.MembershipExclusiveAutoConfiguration;
import io.membership.spring.boot.autoconfigure.internal.exclusive.job.ExclusiveJob;
import io.membership.spring.boot.autoconfigure.internal.exclusive.job.LocalLockState;
import io.membership.spring.boot.autoconfigure.internal.exclusive.job.StalledLockHolderDetector;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.RunOutcome;
import io.membership.spring.boot.autoconfigure.internal.exclusive.time.MonotonicClock;
import io.membership.spring.boot.exclusive.Exclusive;
import io.membership.spring.boot.exclusive.ExclusiveWork;
import io.membership.spring.boot.exclusive.JobRun;
import io.membership.spring.boot.exclusive.JobStatus;
import io.membership.spring.boot.exclusive.Lease;
import io.membership.spring.boot.exclusive.LeaseLostException;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

/**
 * Tests how application instances that share an H2 database resume interrupted runs, make
 * up for missed runs and report both. The jobs are scheduled only once a year, so the
 * tests call them in place of the scheduler.
 */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class JobRunHistoryIntegrationTests {

	private static final String LOCK = "payouts";

	private final Instant newYear = Year.now(ZoneOffset.UTC).atDay(1).atStartOfDay().toInstant(ZoneOffset.UTC);

	private static final ThreadLocal<Boolean> DECORATED = new ThreadLocal<>();

	private final EmbeddedDatabase database = new EmbeddedDatabaseBuilder().setType(EmbeddedDatabaseType.H2)
		.generateUniqueName(true)
		.build();

	private final JdbcTemplate jdbc = new JdbcTemplate(this.database);

	private final List<Instance> instances = new ArrayList<>();

	@AfterEach
	void close() {
		this.instances.forEach((instance) -> instance.context.close());
		this.database.shutdown();
	}

	@ParameterizedTest
	@ValueSource(classes = { Yearly.class, Caller.class, ProgrammaticCaller.class })
	void loopThatStopsForAShutdownIsResumedByAnInstanceThatStartsLater(Class<?> job) {
		Instance former = new Instance(job);
		former.step = () -> {
			former.commit();
			assertThat(Lease.current().isValid()).isTrue();
			former.context.publishEvent(new ContextClosedEvent(former.context));
			assertThat(Lease.current().isValid()).isFalse();
			former.commit();
		};
		former.triggerScheduledTasks();
		former.context.close();
		Instance next = new Instance(job);

		assertThat(next.awaitRuns(2)).extracting(JobRun::attempt, JobRun::outcome, JobRun::reason, JobRun::committed)
			.containsExactly(tuple(2, "completed", null, false), tuple(1, "interrupted", "stopped-for-shutdown", true));
		assertThat(next.calls).containsExactly(new Call(this.newYear, 2, true));
		assertThat(next.meter("abandoned")).isZero();
	}

	@ParameterizedTest
	@ValueSource(classes = { Yearly.class, Caller.class, ProgrammaticCaller.class })
	void triggerThatTheHolderDidNotRunIsCaughtUpAfterAHandover(Class<?> job) {
		Instance former = new Instance(job).acquireLock();
		Instance next = new Instance(job);
		next.triggerScheduledTasks();
		former.context.close();

		assertThat(next.awaitRuns(2).get(0).cause()).isEqualTo("schedule");
		assertThat(next.calls).containsExactly(new Call(this.newYear, 1, true));
	}

	@ParameterizedTest
	@ValueSource(classes = { Yearly.class, Caller.class })
	void triggerThatTheHolderRanIsNotRunAgainAfterAHandover(Class<?> job) {
		Instance former = new Instance(job).acquireLock();
		Instance next = new Instance(job);
		next.triggerScheduledTasks();
		former.triggerScheduledTasks();
		former.context.close();

		next.awaitLock();
		next.triggerScheduledTasks();
		assertThat(next.work.registry().lock(LOCK).jobs()).noneMatch(ExclusiveJob::isWaiting);
		assertThat(next.calls).isEmpty();
	}

	@Test
	void runThatCommittedAndLostItsHolderIsReportedAndNotRepeated(CapturedOutput output) {
		Instance former = new Instance(Yearly.class).acquireLock();
		Instance next = new Instance(Yearly.class);
		former.step = () -> {
			former.commit();
			former.loseLockTo(next);
			assertThat(next.awaitRuns(2).get(0).reason()).isEqualTo("holder-gone");
			former.commit();
		};
		assertThatExceptionOfType(LeaseLostException.class).isThrownBy(former::triggerScheduledTasks);

		assertThat(next.status().interrupted()).isTrue();
		assertThat(next.meter("interrupted")).isOne();
		assertThat(next.meter("abandoned")).isOne();
		assertThat(next.calls).isEmpty();
		assertThat(output).contains(
				"interrupted and will not be repeated: lock=payouts job=job.pay scheduledFor=" + this.newYear,
				"resumable = true");
	}

	@Test
	void resumableRunIsRepeatedAlthoughItCommitted() {
		Instance former = new Instance(Resumable.class).acquireLock();
		Instance next = new Instance(Resumable.class);
		former.step = () -> {
			former.commit();
			former.loseLockTo(next);
			next.awaitRuns(3);
		};
		former.triggerScheduledTasks();

		assertThat(next.calls).containsExactly(new Call(this.newYear, 2, true));
	}

	@Test
	void runOfAFormerHolderThatStopsOnRequestIsResumed() {
		Instance former = new Instance(Yearly.class).acquireLock();
		Instance next = new Instance(Yearly.class);
		former.step = () -> {
			former.commit();
			former.loseLockTo(next);
			next.awaitRuns(2);
			assertThat(Lease.current().isValid()).isFalse();
		};
		former.triggerScheduledTasks();
		former.heartbeat();

		assertThat(next.awaitRuns(3)).extracting(JobRun::reason).startsWith(null, "stopped");
		assertThat(next.status().interrupted()).isFalse();
		assertThat(former.work.registry().lock(LOCK).counter(RunOutcome.INTERRUPTED).sum()).as("reported twice")
			.isZero();
	}

	@Test
	void runThatAlwaysLacksAConnectionIsTriedTwiceOnAllInstancesTogether() {
		List<Instance> all = List.of(new Instance(Yearly.class).acquireLock(), new Instance(Yearly.class),
				new Instance(Yearly.class));
		all.forEach((instance) -> instance.step = () -> {
			throw new CannotCreateTransactionException("The pool is exhausted");
		});
		all.get(1).triggerScheduledTasks();
		all.get(2).triggerScheduledTasks();
		assertThatRuntimeException().isThrownBy(all.get(0)::triggerScheduledTasks);

		await().until(() -> all.stream().allMatch((instance) -> instance.heartbeat().status().interrupted()));
		assertThat(all).flatMap((instance) -> instance.calls).extracting("attempt").containsExactlyInAnyOrder(1, 2);
	}

	@Test
	void failedRunIsRecordedWithoutItsMessage() {
		Instance only = new Instance(Yearly.class);
		only.step = () -> {
			throw new IllegalStateException("secret");
		};
		assertThatIllegalStateException().isThrownBy(only::triggerScheduledTasks);

		assertThat(only.status().lastRun()).extracting(JobRun::outcome, JobRun::reason)
			.containsExactly("failed", "java.lang.IllegalStateException");
		assertThat(only.meters.get("membership.exclusive.runs").tag("outcome", "failed").functionCounter().count())
			.isOne();
	}

	@Test
	void holderWithoutASchedulerGivesTheLockToTheInstanceThatCallsTheJob() {
		Instance web = new Instance(Idle.class).acquireLock();
		Instance worker = new Instance(Yearly.class);
		worker.triggerScheduledTasks();
		worker.heartbeat().skew = StalledLockHolderDetector.TIMEOUT_MILLIS;
		assertThat(worker.work.registry().lock(LOCK).stallDetector().isHolderStalled()).isTrue();
		this.jdbc.update("UPDATE MEMBERSHIP_WORK SET SINCE = SINCE - ?", StalledLockHolderDetector.TIMEOUT_MILLIS);
		worker.heartbeat();
		web.heartbeat();

		worker.awaitRuns(2);
		assertThat(worker.calls).containsExactly(new Call(this.newYear, 1, true));
	}

	@Test
	void fixedDelayCountsFromTheRunOfAFormerInstance() {
		Instance former = new Instance(Hourly.class);
		former.awaitRuns(1);
		former.context.close();
		Instance next = new Instance(Hourly.class);
		await().until(() -> next.work.registry().lock(LOCK).counter("skipped").sum() == 1);
		assertThat(next.calls).isEmpty();
		assertThat(next.status().due()).isEqualTo(next.status().lastRun().end().plus(Duration.ofHours(1)));

		this.jdbc.update("UPDATE MEMBERSHIP_RUN SET STARTED = STARTED - 3600000, ENDED = ENDED - 3600000");

		assertThat(next.awaitRuns(2)).extracting(JobRun::outcome).containsOnly("completed");
	}

	@Test
	void overdueJobIsReportedUntilAnyInstanceRequestsARun(CapturedOutput output) {
		Instance holder = new Instance(Yearly.class);
		Instance web = new Instance(Idle.class);
		long created = this.newYear.minus(Duration.ofDays(400)).toEpochMilli();
		this.jdbc.update("UPDATE MEMBERSHIP_JOB SET CREATED = ?", created);
		holder.work.registry().lock(LOCK).jobs().forEach(ExclusiveJob::onCatchUpDeclined);
		holder.skew = StalledLockHolderDetector.TIMEOUT_MILLIS;
		holder.heartbeat().heartbeat();

		assertThat(holder.status().overdue()).isTrue();
		assertThat(holder.meter("overdue")).isPositive();
		assertThat(output).containsOnlyOnce("An exclusive job is overdue: lock=payouts job=job.pay");

		assertThat(web.work.requestRun(LOCK, null)).isEqualTo("job.pay");

		assertThat(holder.awaitRuns(1).get(0)).extracting(JobRun::cause, JobRun::missedTriggers)
			.containsExactly("request", 2);
		assertThat(holder.heartbeat().status().overdue()).isFalse();
		assertThat(holder.meter("triggers.missed")).isEqualTo(2);
		assertThatIllegalArgumentException().isThrownBy(() -> web.work.requestRun(LOCK, "other"))
			.withMessageContaining("[job.pay]");
	}

	@Test
	void allCallsOfOneScheduledInvocationRunAndAnIncompleteOneIsReported() {
		Instance only = new Instance(Caller.class);
		only.context.getBean(Caller.class).between = List.of(() -> {
		}, () -> only.work.setAllowed(false));
		only.triggerScheduledTasks();
		only.work.setAllowed(true);

		assertThat(only.calls).hasSize(2);
		await().until(() -> only.heartbeat().status().interrupted());
		assertThat(only.calls).hasSize(2);
	}

	@Test
	void catchUpThatNoLongerReachesTheJobIsNotSubmittedAgain() {
		Instance former = new Instance(Caller.class).acquireLock();
		Instance next = new Instance(Caller.class);
		next.triggerScheduledTasks();
		next.context.getBean(Caller.class).isEnabled = false;
		former.context.close();

		await().until(
				() -> next.heartbeat().work.registry().lock(LOCK).jobs().stream().noneMatch(ExclusiveJob::isWaiting));
		assertThat(next.context.getBean(Caller.class).invocations).hasValue(2);
	}

	@Test
	void afterAShutdownHasBegunOnlyTheApplicationsOwnCallsRun() {
		Instance only = new Instance(Yearly.class);
		only.context.publishEvent(new ContextClosedEvent(only.context));

		only.triggerScheduledTasks();
		assertThat(only.calls).isEmpty();

		only.context.getBean(Yearly.class).pay();
		assertThat(only.calls).hasSize(1);
	}

	@Test
	void runWhoseStartIsStillBeingRecordedDoesNotPostponeATakeover() throws Exception {
		Instance only = new Instance(Idle.class).acquireLock();
		LocalLockState lock = only.work.registry().lock(LOCK);
		FutureTask<Boolean> call = new FutureTask<>(
				() -> only.work.run(LOCK, (lease) -> assertThat(lock.isExecuting()).isTrue()));
		try (Connection blocker = this.database.getConnection(); Statement statement = blocker.createStatement()) {
			statement.execute("SET EXCLUSIVE 1");
			new Thread(call).start();
			await().until(lock::isRunning);

			assertThat(lock.isExecuting()).isFalse();

			statement.execute("SET EXCLUSIVE 0");
		}
		assertThat(call.get()).isTrue();
		assertThat(lock.isExecuting()).isFalse();
	}

	@Test
	void nestedLockMovesToTheHolderOfTheOuterLock() {
		Instance former = new Instance(Idle.class).acquireLock();
		Instance next = new Instance(Idle.class);
		this.jdbc.update("UPDATE MEMBERSHIP_WORK SET SINCE = SINCE - ?", StalledLockHolderDetector.TIMEOUT_MILLIS);

		next.work.run("outer", (lease) -> next.context.getBean(Callee.class).pay());

		assertThat(next.calls).hasSize(1);
		assertThat(former.work.registry().lock(LOCK).isHeld()).isFalse();
	}

	@Test
	void runsOfAnotherCronMethodUnderTheSameLockDoNotPreventACatchUp() {
		Instance former = new Instance(Monthly.class);
		Instance next = new Instance(Yearly.class);
		former.triggerScheduledTasks();
		next.triggerScheduledTasks();
		former.context.close();

		next.awaitRuns(2);
		assertThat(next.calls).hasSize(1);
	}

	@Test
	void runContinuesDuringAShutdownIfAnEarlierVersionCouldTakeOver() {
		Instance only = new Instance(Yearly.class);
		this.jdbc.update(
				"INSERT INTO MEMBERSHIP_SESSION (ID, URI, BOOT_ID, RENEWED, OFFERS) VALUES (1, 'old:1', 0, ?, ?)",
				Long.MAX_VALUE / 2, LOCK);
		only.heartbeat().step = () -> {
			only.context.publishEvent(new ContextClosedEvent(only.context));
			assertThat(Lease.current().isValid()).isTrue();
		};
		only.triggerScheduledTasks();

		assertThat(only.calls).hasSize(1);
	}

	/**
	 * What a job observed in one call: the values of its lease, and whether the
	 * scheduler's {@code TaskDecorator} was applied.
	 */
	record Call(Instant triggerTime, int attempt, boolean isDecorated) {
	}

	/** One application instance, with its own context. */
	final class Instance {

		final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

		final MeterRegistry meters = new SimpleMeterRegistry();

		final List<Call> calls = new CopyOnWriteArrayList<>();

		final JdbcExclusiveWork work;

		volatile Runnable step = () -> {
		};

		volatile long skew;

		Instance(Class<?> job) {
			DataSource dataSource = new DelegatingDataSource(JobRunHistoryIntegrationTests.this.database);
			this.context.registerBean(DataSource.class, () -> dataSource);
			this.context.registerBean(JdbcTransactionManager.class, dataSource);
			this.context.registerBean(MonotonicClock.class, () -> () -> MonotonicClock.SYSTEM.millis() + this.skew);
			this.context.registerBean(Instance.class, () -> this);
			this.context.registerBean("job", job);
			this.context.register(Application.class);
			this.context.refresh();
			this.context.getBean(MeterBinder.class).bindTo(this.meters);
			this.work = this.context.getBean(JdbcExclusiveWork.class);
			JobRunHistoryIntegrationTests.this.instances.add(this);
		}

		/**
		 * Acquires the lock with an unscheduled call, which is recorded as the first run.
		 */
		Instance acquireLock() {
			assertThat(this.work.run(LOCK, (lease) -> commit())).isTrue();
			return this;
		}

		void perform() {
			this.calls.add(new Call(Lease.current().triggerTime(), Lease.current().attempt(), DECORATED.get() != null));
			this.step.run();
		}

		void triggerScheduledTasks() {
			this.context.getBean(ScheduledTaskHolder.class)
				.getScheduledTasks()
				.forEach((task) -> task.getTask().getRunnable().run());
		}

		void commit() {
			new TransactionTemplate(this.context.getBean(JdbcTransactionManager.class)).execute((status) -> 1);
		}

		void loseLockTo(Instance next) {
			this.work.setAllowed(false);
			next.awaitLock();
		}

		Instance heartbeat() {
			this.work.coordinator().awaitHeartbeat();
			return this;
		}

		void awaitLock() {
			await().until(() -> heartbeat().work.registry().lock(LOCK).isHeld());
		}

		/**
		 * Waits until the given number of runs have ended, and returns them, newest
		 * first.
		 */
		List<JobRun> awaitRuns(int count) {
			return await().atMost(Duration.ofMinutes(1))
				.until(() -> heartbeat().work.runs(LOCK),
						(runs) -> runs.size() == count && runs.stream().allMatch((run) -> run.end() != null));
		}

		JobStatus status() {
			return this.work.status().get(0).jobs().stream().filter((job) -> job.schedule() != null).findAny().get();
		}

		double meter(String name) {
			return this.meters.get("membership.exclusive." + name).meter().measure().iterator().next().getValue();
		}

	}

	@EnableScheduling
	@ImportAutoConfiguration(MembershipExclusiveAutoConfiguration.class)
	@Import(Callee.class)
	static class Application {

		@Bean
		ThreadPoolTaskScheduler taskScheduler() {
			ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
			scheduler.setTaskDecorator((task) -> () -> {
				DECORATED.set(true);
				task.run();
			});
			return scheduler;
		}

	}

	static class Idle {

	}

	static class Yearly {

		@Autowired
		Instance instance;

		@Scheduled(cron = "@yearly", zone = "UTC")
		@Exclusive(LOCK)
		void pay() {
			this.instance.perform();
		}

	}

	static class Resumable {

		@Autowired
		Instance instance;

		@Scheduled(cron = "@yearly", zone = "UTC")
		@Exclusive(value = LOCK, resumable = true)
		void pay() {
			this.instance.perform();
		}

	}

	static class Monthly {

		@Scheduled(cron = "@monthly", zone = "UTC")
		@Exclusive(LOCK)
		void report() {
		}

	}

	static class Hourly {

		@Autowired
		Instance instance;

		@Scheduled(fixedDelayString = "1h")
		@Exclusive(LOCK)
		void pay() {
			this.instance.perform();
		}

	}

	static class Caller {

		final AtomicInteger invocations = new AtomicInteger();

		/**
		 * The actions that the scheduled method runs between its calls of the exclusive
		 * job. It calls the job once more after each action.
		 */
		List<Runnable> between = List.of();

		volatile boolean isEnabled = true;

		@Autowired
		Callee callee;

		@Scheduled(cron = "@yearly", zone = "UTC")
		void trigger() {
			this.invocations.incrementAndGet();
			if (this.isEnabled) {
				this.callee.pay();
			}
			for (Runnable step : this.between) {
				step.run();
				this.callee.pay();
			}
		}

	}

	static class Callee {

		@Autowired
		Instance instance;

		@Exclusive(LOCK)
		void pay() {
			this.instance.perform();
		}

	}

	static class ProgrammaticCaller {

		@Autowired
		Instance instance;

		@Autowired
		ExclusiveWork work;

		@Scheduled(cron = "@yearly", zone = "UTC")
		void trigger() {
			this.work.run(LOCK, (lease) -> this.instance.perform());
		}

	}

}
