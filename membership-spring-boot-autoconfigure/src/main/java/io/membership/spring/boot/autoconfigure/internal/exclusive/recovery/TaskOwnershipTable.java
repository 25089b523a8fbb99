package io.membership.spring.boot.autoconfigure.internal.exclusive.recovery;

import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

import io.membership.spring.boot.autoconfigure.internal.exclusive.coordination.LeaseCoordinator;
import io.membership.spring.boot.autoconfigure.internal.exclusive.lease.LeaseSession;
import io.membership.spring.boot.autoconfigure.internal.exclusive.storage.SqlDialect;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowCallbackHandler;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Records which session owns each unfinished task of one kind. Statements join the
 * caller's transaction, so a task and its row are committed together. Thread-safe.
 */
final class TaskOwnershipTable {

	/** The session id of a task that recovery has taken away from its process. */
	static final long NO_OWNER = 0;

	private static final String ROW = " WHERE KIND = ? AND ID = ?";

	private static final String IS_ORPHAN = " AND SESSION_ID NOT IN (SELECT ID FROM {SESSION} WHERE ENDED IS NULL)";

	private static final int LOCK_TIMEOUT_SECONDS = 5;

	private final String kind;

	private final boolean isUnderLock;

	private final LeaseCoordinator coordinator;

	private final JdbcTemplate jdbc;

	private final JdbcTransactionManager manager;

	TaskOwnershipTable(String kind, LeaseCoordinator coordinator) {
		this(kind, false, coordinator);
	}

	private TaskOwnershipTable(String kind, boolean isUnderLock, LeaseCoordinator coordinator) {
		this.kind = kind;
		this.isUnderLock = isUnderLock;
		this.coordinator = coordinator;
		this.jdbc = new JdbcTemplate(coordinator.storage().dataSource());
		this.manager = new JdbcTransactionManager(coordinator.storage().dataSource());
	}

	/**
	 * Returns the table view for tasks that began under a lock. Their rows have a
	 * separate kind, so that earlier versions do not restart them without the lock.
	 */
	TaskOwnershipTable under(String lockName) {
		return new TaskOwnershipTable(lockedPrefix() + lockName, true, this.coordinator);
	}

	private String lockedPrefix() {
		return "locked/1 " + UUID.nameUUIDFromBytes(this.kind.getBytes(StandardCharsets.UTF_8)) + " ";
	}

	boolean isUnderLock() {
		return this.isUnderLock;
	}

	/**
	 * Returns whether any task of this kind is unfinished. This query uses the dedicated
	 * connection, so that the heartbeat thread does not wait for the pool.
	 */
	boolean hasTasks() throws SQLException {
		return !this.coordinator.storage()
			.query("SELECT 1 FROM {TASK} WHERE KIND = ?", (row, index) -> index, this.kind)
			.isEmpty();
	}

	/** Returns the locks under which ended processes have left tasks of this kind. */
	Set<String> locksWithOrphans() {
		String prefix = lockedPrefix();
		return new HashSet<>(this.jdbc.query(sql("SELECT KIND FROM {TASK} WHERE KIND LIKE ?" + IS_ORPHAN),
				(row, index) -> row.getString(1).substring(prefix.length()), prefix + "%"));
	}

	/** Records this process as the owner of a task, and returns the session id. */
	long begin(Object id) {
		LeaseSession session = this.coordinator.session();
		if (session.snapshot().openSession(session.id()) == null || !session.isFresh()) {
			this.coordinator.awaitHeartbeat();
		}
		long sessionId = session.id();
		this.jdbc.update(sql("INSERT INTO {TASK} (KIND, ID, SESSION_ID) VALUES (?, ?, ?)"), this.kind, id.toString(),
				sessionId);
		return sessionId;
	}

	/** Removes a task, and returns whether it existed. */
	boolean end(Object id) {
		return this.jdbc.update(sql("DELETE FROM {TASK}" + ROW), this.kind, id.toString()) > 0;
	}

	/**
	 * Returns whether a session still owns a task, and locks the row until the commit.
	 */
	boolean lock(Object id, long session) {
		return !this.jdbc
			.queryForList(sql("SELECT 1 FROM {TASK}" + ROW + " AND SESSION_ID = ? "
					+ this.coordinator.storage().dialect().lockClause), this.kind, id.toString(), session)
			.isEmpty();
	}

	/** Returns the tasks of ended sessions, as a map from task id to session id. */
	Map<String, Long> orphans() {
		Map<String, Long> orphans = new LinkedHashMap<>();
		this.jdbc.query(sql("SELECT ID, SESSION_ID FROM {TASK} WHERE KIND = ?" + IS_ORPHAN),
				(RowCallbackHandler) (row) -> orphans.put(row.getString(1), row.getLong(2)), this.kind);
		return orphans;
	}

	/**
	 * Takes a task away from a session, and returns {@code false} if it has just been
	 * finished.
	 */
	boolean revoke(String id, long session) {
		return session == NO_OWNER || updateInTransaction("UPDATE {TASK} SET SESSION_ID = " + NO_OWNER, id, session);
	}

	/** Removes a task, unless another session has restarted it. */
	void drop(String id, long session) {
		updateInTransaction("DELETE FROM {TASK}", id, session);
	}

	/**
	 * Changes a task's row in a transaction, because the pool may have auto-commit
	 * disabled.
	 */
	private boolean updateInTransaction(String change, String id, long session) {
		TransactionTemplate transaction = new TransactionTemplate(this.manager);
		if (this.coordinator.storage().dialect() != SqlDialect.H2) {
			transaction.setTimeout(LOCK_TIMEOUT_SECONDS);
		}
		return transaction.execute(
				(status) -> this.jdbc.update(sql(change + ROW + " AND SESSION_ID = ?"), this.kind, id, session) > 0);
	}

	private String sql(String template) {
		return this.coordinator.storage().sql(template);
	}

}
