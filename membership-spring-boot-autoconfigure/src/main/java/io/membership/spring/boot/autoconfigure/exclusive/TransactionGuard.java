package io.membership.spring.boot.autoconfigure.exclusive;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;

import io.membership.spring.boot.exclusive.LeaseLostException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Lets a transaction manager commit for a run only while its epoch lasts. A transaction
 * in the judging database passes the {@link Fence} on its own connection. For any other
 * there is only a check. Thread-safe.
 */
final class TransactionGuard implements TransactionExecutionListener {

	private static final Logger logger = LoggerFactory.getLogger(TransactionGuard.class);

	private static final int VALIDATION_SECONDS = 3;

	private final String name;

	private final ConfigurableTransactionManager manager;

	private final @Nullable Method dataSourceGetter;

	/** URLs that turned out to be those of other databases. */
	private final Set<String> foreign = ConcurrentHashMap.newKeySet();

	private final Map<TransactionExecution, Commit> commits = new ConcurrentHashMap<>();

	private TransactionGuard(String name, ConfigurableTransactionManager manager) {
		this.name = name;
		this.manager = manager;
		// Those for JDBC, JPA and Hibernate have it, but from no common type
		this.dataSourceGetter = ClassUtils.getMethodIfAvailable(manager.getClass(), "getDataSource");
	}

	/** Guards a manager once, and returns whether that is possible. */
	static synchronized boolean install(String name, Object bean) {
		if (bean instanceof ScopedObject) {
			// Its scope may not be active. Each target is a bean, and guarded as one.
			return true;
		}
		Object target = AopProxyUtils.getSingletonTarget(bean);
		if (target != null) {
			return install(name, target);
		}
		if (!(bean instanceof ConfigurableTransactionManager manager)) {
			return false;
		}
		// A copy: the list may be immutable, shared, or in use
		List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
		if (listeners.stream()
			.noneMatch((listener) -> listener instanceof TransactionGuard guard && guard.manager == manager)) {
			listeners.add(new TransactionGuard(name, manager));
			manager.setTransactionExecutionListeners(listeners);
		}
		// JTA does not tell which connections it commits
		return !(manager instanceof JtaTransactionManager);
	}

	@Override
	public void beforeCommit(TransactionExecution transaction) {
		List<ExclusiveRun> runs = ExclusiveRun.all();
		if (runs.isEmpty() || !transaction.isNewTransaction() || transaction.isReadOnly()) {
			return;
		}
		Commit commit = new Commit();
		this.commits.put(transaction, commit);
		try {
			for (ExclusiveRun run : runs) {
				if (run.heldLease().isOver() || !passes(run, commit)) {
					run.heldLease().end();
					throw new LeaseLostException(run);
				}
			}
		}
		catch (SQLException | TransactionException ex) {
			// After a TransactionException Spring would not roll back, and restoring
			// auto-commit would commit
			throw new ConcurrencyFailureException(
					"Not committed: the database does not confirm the exclusive work " + runs, ex);
		}
	}

	private boolean passes(ExclusiveRun run, Commit commit) throws SQLException {
		Fence fence = run.fence();
		DataSource dataSource = dataSource();
		String url = "";
		if (dataSource != null
				&& TransactionSynchronizationManager.getResource(dataSource) instanceof ConnectionHolder holder
				&& !holder.getConnection().getAutoCommit()) {
			Connection connection = holder.getConnection();
			boolean isJudge = fence.isIn(dataSource);
			url = isJudge ? "" : String.valueOf(connection.getMetaData().getURL());
			if (isJudge || !this.foreign.contains(url)) {
				if (commit.limited == null && fence.limit(connection)) {
					commit.limited = connection;
				}
				if (isJudge ? fence.lock(connection, run) : fence.tryLock(connection, run)) {
					commit.guarded.add(run);
					return true;
				}
				if (isJudge) {
					return false;
				}
			}
		}
		boolean lasts = fence.check(run);
		if (lasts && this.foreign.add(url)) {
			logger.warn(
					"The transaction manager '{}' has no JDBC transaction in the database that judges the exclusive work '{}'."
							+ " The epoch is checked before its commits, but may end between check and commit.",
					this.name, run.work());
		}
		return lasts;
	}

	private @Nullable DataSource dataSource() {
		return (this.dataSourceGetter != null
				&& ReflectionUtils.invokeMethod(this.dataSourceGetter, this.manager) instanceof DataSource found)
						? found : null;
	}

	@Override
	public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
		complete(transaction, failure == null, failure);
	}

	@Override
	public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
		complete(transaction, false, failure);
	}

	private void complete(TransactionExecution transaction, boolean committed, @Nullable Throwable failure) {
		Commit commit = this.commits.remove(transaction);
		if (!committed && (commit != null || failure != null)) {
			ExclusiveRun.all().stream().filter(this::hasLostConnection).forEach(ExclusiveRun::cutShort);
		}
		if (commit == null) {
			return;
		}
		if (committed) {
			commit.guarded.forEach(ExclusiveRun::committed);
		}
		try {
			if (commit.limited != null) {
				Fence.unlimit(commit.limited);
			}
		}
		catch (SQLException ex) {
			logger.debug("The connection is broken", ex);
		}
	}

	/** Tells a connection to the judge that has ended from a failure of the job. */
	private boolean hasLostConnection(ExclusiveRun run) {
		DataSource dataSource = dataSource();
		try {
			return dataSource != null && run.fence().isIn(dataSource)
					&& TransactionSynchronizationManager.getResource(dataSource) instanceof ConnectionHolder holder
					&& !holder.getConnection().isValid(VALIDATION_SECONDS);
		}
		catch (SQLException | RuntimeException ex) {
			logger.debug("The connection is broken", ex);
			return true;
		}
	}

	/** What has to follow a commit that is under way. */
	private static final class Commit {

		private final List<ExclusiveRun> guarded = new ArrayList<>();

		private @Nullable Connection limited;

	}

	/** Spring Boot gives listeners only to the managers that it creates itself. */
	static final class Installer implements BeanPostProcessor {

		@Override
		public Object postProcessAfterInitialization(Object bean, String beanName) {
			if (bean instanceof PlatformTransactionManager) {
				install(beanName, bean);
			}
			return bean;
		}

	}

}
