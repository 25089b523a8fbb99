package io.membership.spring.boot.autoconfigure.exclusive.internal.recovery;

import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import io.membership.spring.boot.autoconfigure.exclusive.internal.coordination.LeaseCoordinator;
import io.membership.spring.boot.autoconfigure.internal.TypeSearchWarmUp;
import io.membership.support.LogThrottle;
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
 * Base class for recovering the Spring Batch or Spring Modulith tasks of a dead process.
 * The repositories of those libraries do not record which process runs a task. This class
 * therefore intercepts the repository calls, and records the process in the
 * {@link TaskOwnershipTable} within the same transaction.
 */
public abstract class AbstractTaskRecovery implements BeanPostProcessor {

	private static final Logger logger = LoggerFactory.getLogger(AbstractTaskRecovery.class);

	final ListableBeanFactory beans;

	private final String kind;

	private final Class<?> repository;

	private final LogThrottle.Once startupWarning = LogThrottle.once(logger);

	private volatile @Nullable TaskOwnershipTable ownershipTable;

	AbstractTaskRecovery(String kind, Class<?> repository, ListableBeanFactory beans) {
		this.kind = kind;
		this.repository = repository;
		this.beans = beans;
	}

	/**
	 * Proceeds with an intercepted repository call, and records in the table when this
	 * process begins or finishes a task.
	 */
	abstract @Nullable Object intercept(MethodInvocation call, TaskOwnershipTable table) throws Throwable;

	/** Returns the type of the bean that {@link #recoverOrphans} restarts tasks with. */
	abstract Class<?> restarterType();

	/**
	 * Restarts the tasks of dead processes. If a task's row remains in the table
	 * afterward, a later call of this method receives the task again.
	 * @param orphans maps each task id to the id of the dead process
	 */
	abstract void recoverOrphans(Map<String, Long> orphans, TaskOwnershipTable table);

	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		if (this.repository.isInstance(bean)) {
			Assert.state(bean instanceof Advised,
					() -> "Cannot enable crash recovery for the repository '" + beanName
							+ "', because the repository is not transactional. Store the repository's data in the same "
							+ "database as the locks of exclusive jobs.");
			((Advised) bean).addAdvice((MethodInterceptor) this::invoke);
		}
		return bean;
	}

	private @Nullable Object invoke(MethodInvocation call) throws Throwable {
		TaskOwnershipTable table = this.ownershipTable;
		if (table != null) {
			return intercept(call, table);
		}
		if (call.getMethod().getName().startsWith("create")) {
			this.startupWarning
				.warn("A {} began during application startup. It will not be recovered if this instance crashes "
						+ "or stops. Start this work after startup, not during bean creation.", this.kind);
		}
		return call.proceed();
	}

	public boolean hasRepository() {
		return this.beans.getBeanNamesForType(this.repository).length > 0;
	}

	/**
	 * Starts recording which tasks this process runs. From then on, a row is inserted
	 * when a task begins, and deleted when the task finishes. The row is deleted even if
	 * the other instances have declared this process dead in the meantime.
	 */
	public void attach(LeaseCoordinator coordinator, String applicationName) {
		this.ownershipTable = new TaskOwnershipTable(this.kind + " of " + applicationName, coordinator);
		TypeSearchWarmUp.search(this.beans, this.repository, restarterType());
	}

	void recoverAll() {
		TaskOwnershipTable table = Objects.requireNonNull(this.ownershipTable);
		Map<String, Long> orphans = table.orphans();
		if (!orphans.isEmpty()) {
			recoverOrphans(orphans, table);
		}
	}

	/**
	 * Returns whether a task of this kind must be restarted under the lock of the
	 * exclusive job that started the task. If so, only the instance that holds the job's
	 * lock may restart the task.
	 */
	boolean runsUnderLocks() {
		return false;
	}

	/**
	 * Returns whether an exclusive job with the given lock has started a task that is
	 * still unfinished.
	 */
	boolean hasTaskForLock(String lockName) {
		TaskOwnershipTable table = this.ownershipTable;
		try {
			return table != null && runsUnderLocks() && table.forLock(lockName).hasTasks();
		}
		catch (SQLException ex) {
			logger.debug("Could not read which tasks under an exclusive lock are unfinished: lock={}", lockName, ex);
			return false;
		}
	}

	Set<String> locksWithOrphans() {
		TaskOwnershipTable table = this.ownershipTable;
		return (table != null) ? table.locksWithOrphans() : Set.of();
	}

	/**
	 * Recovers the orphaned tasks that belong to the given lock. A task is orphaned if
	 * its process has died. A task belongs to a lock if an exclusive job with that lock
	 * started the task. The caller must hold the lock.
	 */
	void recoverAllForLock(String lockName) {
		TaskOwnershipTable table = Objects.requireNonNull(this.ownershipTable).forLock(lockName);
		recoverOrphans(table.orphans(), table);
	}

}
