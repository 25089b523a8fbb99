package io.membership.exclusive.contract;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import javax.sql.DataSource;

import io.membership.spring.boot.autoconfigure.exclusive.MembershipExclusiveAutoConfiguration;
import io.membership.spring.boot.autoconfigure.internal.ExclusiveWorkSwitch;
import io.membership.spring.boot.exclusive.ExclusiveWork;
import io.membership.spring.boot.exclusive.JobRun;
import io.membership.spring.boot.exclusive.Lease;
import io.membership.spring.boot.exclusive.LeaseLostException;
import jakarta.persistence.EntityManagerFactory;

import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * An application with exclusive jobs and without a cluster. Its lease and commit timeout
 * are long enough not to expire on a slow machine.
 */
final class Instance implements AutoCloseable {

	final ObservedPool pool;

	private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

	private final Version version;

	private DataSource dataSource;

	Instance(Version version, String url) {
		this.version = version;
		this.pool = new ObservedPool(url);
		this.dataSource = this.pool;
		this.context.setClassLoader(version.loader);
		with("membership.exclusive.initialize-schema=always", "membership.exclusive.lease=10m",
				"membership.exclusive.commit-timeout=5m");
	}

	Instance with(String... properties) {
		TestPropertyValues.of(properties).applyTo(this.context);
		return this;
	}

	/** Replaces the pool with another data source. */
	Instance withDataSource(DataSource other) {
		this.dataSource = other;
		return this;
	}

	/** Adds one of the {@link ScheduledJobs}. */
	Instance withJob(Class<?> type, Consumer<BooleanSupplier> body) {
		this.context.registerBean("job", this.version.load(type), body);
		return this;
	}

	Instance start() {
		this.context.getBeanFactory().registerSingleton("dataSource", this.dataSource);
		this.context.register(this.version.load(MembershipExclusiveAutoConfiguration.class));
		this.context.refresh();
		return this;
	}

	DataSource dataSource() {
		return this.dataSource;
	}

	ExclusiveWork work() {
		return this.context.getBean(ExclusiveWork.class);
	}

	/** Returns the bean that stops when a shutdown begins, in any version. */
	Lifecycle lifecycle() {
		return (Lifecycle) this.context.getBean(this.version.load(ExclusiveWork.class));
	}

	void awaitHeartbeat() {
		this.context.getBean(ExclusiveWorkSwitch.class).setAllowed(true);
	}

	/** Returns transactions on the application's data source. */
	Transactions jdbc() {
		return jdbc("jdbc", this.dataSource);
	}

	Transactions jdbc(String name, DataSource source) {
		return manage(name, new JdbcTransactionManager(source));
	}

	Transactions jpa(EntityManagerFactory entities) {
		return manage("jpa", new JpaTransactionManager(entities));
	}

	/**
	 * Initializes a new transaction manager as a bean, which installs the fencing check.
	 */
	private Transactions manage(String name, AbstractPlatformTransactionManager manager) {
		this.context.getAutowireCapableBeanFactory().initializeBean(manager, name);
		return new Transactions(manager);
	}

	/**
	 * Runs a job on this thread. Retries, because a call is skipped while a renewal is
	 * late.
	 */
	void run(String work, Consumer<Lease> job) {
		Contract.eventually().until(() -> work().run(work, job));
	}

	/** Runs a job that must end with a refused commit. */
	void runAndLose(String work, Consumer<Lease> job) {
		run(work, (lease) -> {
			assertThatExceptionOfType(LeaseLostException.class).isThrownBy(() -> job.accept(lease));
			assertThat(lease.isValid()).isFalse();
		});
	}

	/** Calls the scheduled job on this thread, as the scheduler would. */
	void trigger() {
		this.context.getBean(ScheduledTaskHolder.class)
			.getScheduledTasks()
			.forEach((task) -> task.getTask().getRunnable().run());
	}

	void triggerUntil(BooleanSupplier condition) {
		Contract.eventually().until(() -> {
			trigger();
			return condition.getAsBoolean();
		});
	}

	JobRun lastRun(String work) {
		return work().runs(work).get(0);
	}

	/**
	 * Waits until the end of the last run is stored, possibly by a heartbeat, and returns
	 * the run.
	 */
	JobRun awaitEnd(String work) {
		return Contract.eventually().until(() -> lastRun(work), (run) -> run.end() != null);
	}

	@Override
	public void close() {
		this.pool.beforeStatement(null);
		this.context.close();
		this.pool.close();
	}

}
