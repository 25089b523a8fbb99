package io.membership.exclusive;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.membership.spring.boot.autoconfigure.exclusive.MembershipExclusiveAutoConfiguration;
import io.membership.spring.boot.autoconfigure.internal.ExclusiveWorkSwitch;
import io.membership.spring.boot.exclusive.Exclusive;
import io.membership.spring.boot.exclusive.ExclusiveWork;
import io.membership.spring.boot.exclusive.Lease;
import io.membership.spring.boot.exclusive.LeaseLostException;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.EntityManagerFactoryUtils;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.awaitility.Awaitility.await;

/**
 * What a former holder can commit, on each database.
 */
class GuardTests {

	@Test
	void jtaIsRefusedOnlyWhereThereIsExclusiveWork() {
		ApplicationContextRunner runner = new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(MembershipExclusiveAutoConfiguration.class))
			.withBean(DataSource.class, () -> new DriverManagerDataSource("jdbc:h2:mem:"))
			.withInitializer(
					(context) -> context.getBeanFactory().registerSingleton("jta", new JtaTransactionManager()));
		runner.run((context) -> assertThat(context).hasNotFailed());
		runner.withBean(Monthly.class)
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContainingAll("cannot guard the transaction manager 'jta'", "not for JTA"));
	}

	@Nested
	class OnH2 extends Contract {

		@Override
		String url() {
			return "jdbc:h2:mem:" + UUID.randomUUID();
		}

	}

	@Nested
	@Tag("slow")
	class OnPostgreSql extends ServerContract {

		OnPostgreSql() {
			super(DatabaseServer.Product.POSTGRESQL, "SET TIME ZONE 'Etc/GMT-12'",
					"SHOW idle_in_transaction_session_timeout");
		}

		@Test
		void theGuardIsOneStatementAndNoneForReadingOrOutsideTheWork() {
			assertThat(statements(() -> write(manager("jdbc")))).isZero();
			run((lease) -> {
				assertThat(statements(() -> write(manager("jdbc")))).isOne();
				TransactionTemplate reading = manager("jdbc");
				reading.setReadOnly(true);
				assertThat(statements(() -> reading.execute((status) -> lines()))).isZero();
			});
		}

		private long statements(Runnable action) {
			AtomicInteger count = new AtomicInteger();
			AT_GUARD.set(count::incrementAndGet);
			action.run();
			return count.get();
		}

	}

	@Nested
	@Tag("slow")
	class OnMariaDb extends ServerContract {

		OnMariaDb() {
			super(DatabaseServer.Product.MARIADB, "SET time_zone = '+12:00'", "SELECT @@idle_transaction_timeout");
		}

	}

	@TestInstance(TestInstance.Lifecycle.PER_CLASS)
	abstract static class Contract {

		/** What happens when this thread prepares a statement, as only the guard does. */
		static final ThreadLocal<Runnable> AT_GUARD = new ThreadLocal<>();

		final HikariDataSource pool = new HikariDataSource() {
			@Override
			public Connection getConnection() throws SQLException {
				ProxyFactory watched = new ProxyFactory(super.getConnection());
				watched.addAdvice((MethodInterceptor) (call) -> {
					if (call.getMethod().getName().equals("prepareStatement") && AT_GUARD.get() != null) {
						AT_GUARD.get().run();
					}
					return call.proceed();
				});
				return (Connection) watched.getProxy();
			}
		};

		final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

		JdbcTemplate outside;

		String work;

		abstract String url() throws IOException;

		@BeforeAll
		void start() throws IOException {
			String url = url();
			this.pool.setJdbcUrl(url);
			this.pool.setMaximumPoolSize(4);
			this.outside = new JdbcTemplate(new SingleConnectionDataSource(url, true));
			this.outside.execute("CREATE TABLE line (id BIGINT)");
			TestPropertyValues
				.of("membership.exclusive.initialize-schema=always", "membership.exclusive.commit-timeout=2s")
				.applyTo(this.context);
			this.context.register(Managers.class, Monthly.class);
			this.context.registerBean(HikariDataSource.class, () -> this.pool);
			this.context.refresh();
		}

		@AfterAll
		void stop() throws IOException {
			AT_GUARD.remove();
			this.context.close();
		}

		@BeforeEach
		void clear() {
			AT_GUARD.remove();
			this.work = UUID.randomUUID().toString();
			this.outside.update("DELETE FROM line");
		}

		@ParameterizedTest
		@ValueSource(strings = { "jdbc", "jpa", "secondPool" })
		void theHolderCommitsAndAFormerOneDoesNot(String name) {
			loses((lease) -> {
				write(manager(name));
				manager(name).executeWithoutResult((status) -> {
					write(manager(name));
					takeOver();
				});
			});
			assertThat(lines()).isOne();
		}

		@ParameterizedTest
		@ValueSource(strings = { "jdbc", "jpa", "secondPool" })
		void anOldEpochOfTheSameSessionCommitsNothing(String name) {
			losesAfter("EPOCH = EPOCH + 1", name);
		}

		@Test
		void theSameEpochOfAnotherSessionCommitsNothing() {
			losesAfter("SESSION_ID = 1", "jdbc");
		}

		private void losesAfter(String change, String name) {
			loses((lease) -> manager(name).executeWithoutResult((status) -> {
				write(manager(name));
				this.outside.update("UPDATE MEMBERSHIP_WORK SET " + change + " WHERE NAME = ?", this.work);
			}));
			assertThat(lines()).isZero();
		}

		@ParameterizedTest
		@ValueSource(strings = { "jdbc", "jpa", "secondPool" })
		void noEpochBeginsBetweenGuardAndCommit(String name) {
			AtomicBoolean locked = new AtomicBoolean();
			afterGuard(name,
					() -> locked.set(this.outside
						.queryForList("SELECT 1 FROM MEMBERSHIP_WORK WHERE NAME = ? FOR UPDATE SKIP LOCKED", this.work)
						.isEmpty()));
			assertThat(locked).isTrue();
		}

		@ParameterizedTest
		@CsvSource({ "PROPAGATION_NESTED, 0", "PROPAGATION_REQUIRES_NEW, 1" })
		void anInnerTransactionCountsWhenItIsCommitted(String propagation, int lines) {
			TransactionTemplate inner = manager("jdbc");
			inner.setPropagationBehaviorName(propagation);
			loses((lease) -> manager("jdbc").executeWithoutResult((status) -> {
				write(manager("jdbc"));
				write(inner);
				takeOver();
			}));
			assertThat(lines()).isEqualTo(lines);
		}

		@ParameterizedTest
		@ValueSource(strings = { "jdbc", "jpa" })
		void aNewTransactionAfterTheCommitIsGuarded(String name) {
			TransactionTemplate anew = manager(name);
			anew.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
			TransactionSynchronization callback = new TransactionSynchronization() {

				@Override
				public void afterCommit() {
					write(anew);
					takeOver();
					write(anew);
				}

			};
			loses((lease) -> manager(name)
				.executeWithoutResult((status) -> TransactionSynchronizationManager.registerSynchronization(callback)));
			assertThat(lines()).isOne();
		}

		@Test
		void aSnapshotSurvivesRenewalsAndDoesNotHideATakeover() {
			TransactionTemplate snapshot = manager("jdbc");
			snapshot.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);
			Runnable renew = () -> this.context.getBean(ExclusiveWorkSwitch.class).setAllowed(true);
			assertThatExceptionOfType(ConcurrencyFailureException.class)
				.isThrownBy(() -> run((lease) -> Stream.of(renew, this::takeOver)
					.forEach((meanwhile) -> snapshot.executeWithoutResult((status) -> {
						new JdbcTemplate(this.pool).queryForList("SELECT * FROM MEMBERSHIP_WORK");
						write(snapshot);
						meanwhile.run();
					}))));
			assertThat(lines()).isOne();
		}

		@Test
		void aTransactionThatHasTimedOutIsNotCommittedByTheFailureOfItsGuard() {
			loses((lease) -> manager("jdbc").executeWithoutResult((status) -> {
				write(manager("jdbc"));
				((ConnectionHolder) TransactionSynchronizationManager.getResource(this.pool)).setTimeoutInMillis(-1);
				takeOver();
			}));
			assertThat(lines()).isZero();
		}

		@Test
		void aGuardThatFailsRollsBackWhateverItsException() {
			AT_GUARD.set(() -> {
				throw new TransactionSystemException("Spring would not roll back after this");
			});
			assertThatExceptionOfType(ConcurrencyFailureException.class)
				.isThrownBy(() -> run((lease) -> write(manager("jdbc"))));
			assertThat(lines()).isZero();
		}

		@Test
		void workWithinWorkNeedsBothLeases() {
			loses((lease) -> this.context.getBean(ExclusiveWork.class).run("inner", (inner) -> {
				takeOver();
				write(manager("jdbc"));
			}));
			assertThat(lines()).isZero();
		}

		@Test
		@ExtendWith(OutputCaptureExtension.class)
		void anotherDatabaseIsOnlyCheckedAndNamed(CapturedOutput output) {
			loses((lease) -> {
				manager("elsewhere").execute((status) -> 1);
				takeOver();
				manager("elsewhere").execute((status) -> 1);
			});
			assertThat(output).containsOnlyOnce("'elsewhere' has no JDBC transaction in the database that judges");
		}

		@Test
		@ExtendWith(OutputCaptureExtension.class)
		void writesWithoutATransactionOrOnAnotherThreadAreNotGuardedAndNamed(CapturedOutput output) {
			run((lease) -> {
				takeOver();
				new JdbcTemplate(this.pool).update("INSERT INTO line VALUES (1)");
				CompletableFuture.runAsync(() -> write(manager("jdbc")), (task) -> new Thread(task).start()).join();
			});
			assertThat(lines()).isEqualTo(2);
			assertThat(output).contains("No run of the exclusive work '" + this.work);
		}

		@Test
		void theTimeOfACronJobIsDoneWithItsFirstCommit() {
			Runnable scheduler = this.context.getBean(ScheduledTaskHolder.class)
				.getScheduledTasks()
				.iterator()
				.next()
				.getTask()
				.getRunnable();
			Supplier<Long> done = () -> this.outside.queryForObject("SELECT DONE FROM MEMBERSHIP_CRON", Long.class);
			this.context.getBean(Monthly.class).does(() -> {
				manager("jdbc").executeWithoutResult(TransactionStatus::setRollbackOnly);
				assertThat(done.get()).isZero();
				write(manager("jdbc"));
				assertThat(done.get()).isPositive();
			});
			scheduler.run();
			scheduler.run();
			assertThat(lines()).isOne();
		}

		void afterGuard(String name, Runnable action) {
			ConfigurableTransactionManager manager = this.context.getBean(name, ConfigurableTransactionManager.class);
			TransactionExecutionListener listener = new TransactionExecutionListener() {
				@Override
				public void beforeCommit(TransactionExecution transaction) {
					action.run();
				}
			};
			manager.addListener(listener);
			try {
				run((lease) -> write(manager(name)));
			}
			finally {
				manager.getTransactionExecutionListeners().remove(listener);
			}
		}

		void run(Consumer<Lease> job) {
			assertThat(this.context.getBean(ExclusiveWork.class).run(this.work, job)).isTrue();
		}

		void loses(Consumer<Lease> job) {
			run((lease) -> {
				assertThatExceptionOfType(LeaseLostException.class).isThrownBy(() -> job.accept(lease));
				assertThat(lease.isValid()).isFalse();
			});
		}

		void takeOver() {
			this.outside.update("UPDATE MEMBERSHIP_WORK SET EPOCH = EPOCH + 1, SESSION_ID = 1 WHERE NAME = ?",
					this.work);
		}

		TransactionTemplate manager(String name) {
			return new TransactionTemplate(this.context.getBean(name, PlatformTransactionManager.class));
		}

		/** With JPA only the commit writes the line. */
		void write(TransactionTemplate transaction) {
			transaction.executeWithoutResult((status) -> {
				if (transaction.getTransactionManager() instanceof JdbcTransactionManager jdbc) {
					new JdbcTemplate(jdbc.getDataSource()).update("INSERT INTO line VALUES (1)");
				}
				else {
					EntityManagerFactoryUtils
						.getTransactionalEntityManager(this.context.getBean(EntityManagerFactory.class))
						.persist(new Line());
				}
			});
		}

		int lines() {
			return this.outside.queryForObject("SELECT COUNT(*) FROM line", Integer.class);
		}

	}

	abstract static class ServerContract extends Contract {

		private final DatabaseServer.Product product;

		private final String showLimit;

		private DatabaseServer server;

		ServerContract(DatabaseServer.Product product, String setZone, String showLimit) {
			this.product = product;
			this.showLimit = showLimit;
			this.pool.setConnectionInitSql(setZone);
		}

		@Override
		String url() throws IOException {
			Assumptions.assumeTrue(this.product.isInstalled(), this.product + " is not installed");
			this.server = new DatabaseServer(this.product, "127.0.0.1").start();
			return this.server.url("127.0.0.1");
		}

		@AfterAll
		@Override
		void stop() throws IOException {
			super.stop();
			if (this.server != null) {
				this.server.close();
			}
		}

		@Test
		void whoStandsStillAfterTheGuardCommitsNothingAndHoldsUpNobodyForLong() {
			assertThatRuntimeException().isThrownBy(() -> afterGuard("jdbc", this::takeOver));
			assertThat(lines()).isZero();
		}

		@ParameterizedTest
		@ValueSource(strings = { "jdbc", "jpa" })
		void thatLimitDoesNotStayWithTheConnection(String name) {
			run((lease) -> write(manager(name)));
			assertThat(new JdbcTemplate(this.pool).queryForObject(this.showLimit, String.class)).isEqualTo("0");
		}

		@Test
		void ofManyThatStartTogetherOneHoldsTheWorkForLongerThanTheLease() throws Exception {
			ApplicationContextRunner runner = new ApplicationContextRunner()
				.withConfiguration(AutoConfigurations.of(MembershipExclusiveAutoConfiguration.class))
				.withBean(DataSource.class, () -> new DriverManagerDataSource(this.pool.getJdbcUrl()))
				.withPropertyValues("membership.exclusive.initialize-schema=always",
						"membership.exclusive.table-prefix=RACE_", "membership.exclusive.lease=4s",
						"membership.exclusive.commit-timeout=1s");
			Phaser together = new Phaser(4);
			List<Long> epochs = new CopyOnWriteArrayList<>();
			AtomicBoolean over = new AtomicBoolean();
			Callable<Object> process = () -> runner.run((context) -> {
				together.arriveAndAwaitAdvance();
				await().atMost(Duration.ofMinutes(1))
					.until(() -> over.get() || context.getBean(ExclusiveWork.class).run("long", (lease) -> {
						epochs.add(lease.epoch());
						await().during(Duration.ofSeconds(5))
							.atMost(Duration.ofSeconds(50))
							.until(() -> epochs.size() == 1);
						over.set(true);
					}));
				together.arriveAndAwaitAdvance();
			});
			ExecutorService threads = Executors.newCachedThreadPool();
			for (Future<Object> result : threads.invokeAll(Collections.nCopies(4, process), 2, TimeUnit.MINUTES)) {
				result.get();
			}
			threads.shutdown();
			assertThat(epochs).containsExactly(1L);
		}

		@Test
		void renewalsNeedNoPoolAndKnowNoTimeZone() throws SQLException {
			try (Connection one = this.pool.getConnection();
					Connection two = this.pool.getConnection();
					Connection last = this.pool.getConnection()) {
				long before = System.currentTimeMillis();
				run((lease) -> assertThat(
						this.outside.queryForObject("SELECT RENEWED FROM MEMBERSHIP_SESSION", Long.class))
					.isBetween(before - 1, System.currentTimeMillis() + 1));
			}
		}

	}

	@EnableScheduling
	@ImportAutoConfiguration(MembershipExclusiveAutoConfiguration.class)
	static class Managers {

		@Bean
		JdbcTransactionManager jdbc(DataSource pool) {
			return new JdbcTransactionManager(pool);
		}

		@Bean
		JdbcTransactionManager secondPool(HikariDataSource pool) {
			return new JdbcTransactionManager(new DriverManagerDataSource(pool.getJdbcUrl()));
		}

		@Bean
		JdbcTransactionManager elsewhere() {
			return new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
		}

		@Bean
		JpaTransactionManager jpa(EntityManagerFactory entities) {
			return new JpaTransactionManager(entities);
		}

		@Bean
		LocalContainerEntityManagerFactoryBean entities(DataSource pool) {
			LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
			factory.setDataSource(pool);
			factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
			factory.setManagedTypes(PersistenceManagedTypes.of(Line.class.getName()));
			return factory;
		}

	}

	static class Monthly {

		private Runnable job;

		void does(Runnable job) {
			this.job = job;
		}

		@Scheduled(cron = "@monthly")
		@Exclusive("monthly")
		void run() {
			this.job.run();
		}

	}

	@Entity(name = "line")
	static class Line {

		@Id
		long id = 1;

	}

}
