package io.membership.spring.boot.autoconfigure.exclusive.internal.coordination;

import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.membership.spring.boot.autoconfigure.exclusive.internal.job.LocalLockState;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.HeldLease;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.LeaseSession;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot.LockRow;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.LeaseStorage;

/**
 * Combines the reads and the releases of calls that wait for the connection. The call
 * that has the turn does them for all, so that each further call needs only the statement
 * that acquires its lock. Thread-safe.
 */
final class CallStatementCombiner {

	/** Keeps a combined statement far below its timeout. */
	private static final int MAX_LOCKS = 100;

	private final LeaseStorage storage;

	private final LeaseSession session;

	private final Collection<LocalLockState> locks;

	private final Queue<Release> releases = new ConcurrentLinkedQueue<>();

	CallStatementCombiner(LeaseStorage storage, LeaseSession session, Collection<LocalLockState> locks) {
		this.storage = storage;
		this.session = session;
		this.locks = locks;
	}

	/**
	 * Reads a lock with a computed name together with the others that are not read yet,
	 * if there are any. An acquisition compares the row, so an outdated one does no harm.
	 * The thread has the connection's turn.
	 */
	void readWithOthers(LocalLockState lock) throws SQLException {
		if (!isUnread(lock)) {
			return;
		}
		List<LocalLockState> unread = Stream
			.concat(Stream.of(lock), this.locks.stream().filter(CallStatementCombiner::isUnread))
			.distinct()
			.limit(MAX_LOCKS)
			.toList();
		if (unread.size() > 1) {
			ExclusiveTablesSnapshot known = this.session.snapshot();
			this.session.readLocks(unread.stream().map(LocalLockState::name).collect(Collectors.toSet()),
					unread.stream().flatMap((other) -> other.jobKeys(known).stream()).collect(Collectors.toSet()));
			unread.forEach(LocalLockState::markProcessed);
		}
	}

	private static boolean isUnread(LocalLockState lock) {
		return lock.isTemporary() && !lock.isProcessed();
	}

	/** Releases a lock before it returns. After a failure, the heartbeat releases it. */
	void release(LocalLockState lock, HeldLease ended) throws SQLException {
		Release own = new Release(ended, !lock.isTemporary());
		this.releases.add(own);
		try {
			this.storage.turns().take(() -> {
				while (this.releases.contains(own)) {
					releaseOldest();
				}
				return true;
			});
		}
		finally {
			this.releases.remove(own);
		}
	}

	private void releaseOldest() throws SQLException {
		List<Release> taken = Stream.generate(this.releases::poll)
			.limit(MAX_LOCKS)
			.takeWhile(Objects::nonNull)
			.filter(this::isStillHeld)
			.toList();
		if (!taken.isEmpty()) {
			Map<String, LockRow> rows = new HashMap<>();
			taken.forEach((release) -> rows.put(release.lease().lockName(), release.lease().row()));
			this.storage.release(rows);
			taken.forEach((release) -> this.session.onReleased(release.lease(), release.keepsRow()));
		}
	}

	/**
	 * The heartbeat may have released the lock meanwhile. If the row was then deleted,
	 * the next acquisition of this process can have the same epoch.
	 */
	private boolean isStillHeld(Release release) {
		return release.lease().row().equals(this.session.snapshot().locks().get(release.lease().lockName()));
	}

	private record Release(HeldLease lease, boolean keepsRow) {
	}

}
