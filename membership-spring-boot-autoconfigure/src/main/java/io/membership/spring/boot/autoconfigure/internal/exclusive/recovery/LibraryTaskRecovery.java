package io.membership.spring.boot.autoconfigure.internal.exclusive.recovery;

import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

import io.membership.spring.boot.autoconfigure.internal.exclusive.coordination.LeaseCoordinator;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.aop.framework.Advised;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.util.Assert;

/**
 * Base class for recovering the tasks of a library whose repository does not record which
 * process runs each task. It intercepts the repository's calls inside their transactions,
 * and records the owning process in the {@link TaskOwnershipTable}.
 */
public abstract class LibraryTaskRecovery implements BeanPostProcessor {

	private static final Logger logger = LoggerFactory
		.getLogger("io.membership.spring.boot.autoconfigure.exclusive.RepositoryHeir");

	final ListableBeanFactory beans;

	private final String kind;

	private final Class<?> repository;

	private final AtomicBoolean warned = new AtomicBoolean();

	private volatile @Nullable TaskOwnershipTable tasks;

	LibraryTaskRecovery(String kind, Class<?> repository, ListableBeanFactory beans) {
		this.kind = kind;
		this.repository = repository;
		this.beans = beans;
	}

	/**
	 * Proceeds with an intercepted repository call, and updates the task's ownership.
	 */
	abstract @Nullable Object intercept(MethodInvocation call, TaskOwnershipTable table) throws Throwable;

	/**
	 * Restarts orphaned tasks. A task that remains in the table is passed in again later.
	 * @param orphans the id of the ended session, by task id
	 */
	abstract void recoverOrphans(Map<String, Long> orphans, TaskOwnershipTable table);

	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		if (this.repository.isInstance(bean)) {
			Assert.state(bean instanceof Advised, () -> "Tasks in the repository '" + beanName
					+ "' cannot be recovered, because it is not transactional. Keep the repository in the same database as the locks.");
			((Advised) bean).addAdvice((MethodInterceptor) this::invoke);
		}
		return bean;
	}

	private @Nullable Object invoke(MethodInvocation call) throws Throwable {
		TaskOwnershipTable table = this.tasks;
		if (table != null) {
			return intercept(call, table);
		}
		if (call.getMethod().getName().startsWith("create") && !this.warned.getAndSet(true)) {
			logger.warn(
					"A {} began during bean creation, so it will not be recovered if this process ends. Start it after the application has started.",
					this.kind);
		}
		return call.proceed();
	}

	public boolean hasRepository() {
		return this.beans.getBeanNamesForType(this.repository).length > 0;
	}

	/**
	 * Starts recording tasks. A task that finishes after its session has ended is still
	 * removed from the table.
	 */
	public void attach(LeaseCoordinator coordinator, String applicationName) {
		this.tasks = new TaskOwnershipTable(this.kind + " of " + applicationName, coordinator);
	}

	void recoverAll() {
		TaskOwnershipTable table = Objects.requireNonNull(this.tasks);
		Map<String, Long> orphans = table.orphans();
		if (!orphans.isEmpty()) {
			recoverOrphans(orphans, table);
		}
	}

	/**
	 * Whether tasks that begin in an exclusive run are recovered under that run's lock.
	 */
	boolean runsUnderLocks() {
		return false;
	}

	/** Returns whether a task that began under a lock is still unfinished. */
	boolean hasTaskUnder(String lockName) {
		TaskOwnershipTable table = this.tasks;
		try {
			return table != null && runsUnderLocks() && table.under(lockName).hasTasks();
		}
		catch (SQLException ex) {
			logger.debug("Could not read the unfinished tasks: name={}", lockName, ex);
			return false;
		}
	}

	Set<String> locksWithOrphans() {
		TaskOwnershipTable table = this.tasks;
		return (table != null) ? table.locksWithOrphans() : Set.of();
	}

	/** Recovers the tasks of a lock, on the thread of a run under that lock. */
	void recoverAllUnder(String lockName) {
		TaskOwnershipTable table = Objects.requireNonNull(this.tasks).under(lockName);
		recoverOrphans(table.orphans(), table);
	}

}
