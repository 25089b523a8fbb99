package io.membership.spring.boot.autoconfigure.cache.internal.local;

import java.util.ArrayList;
import java.util.List;

import io.membership.support.Identity;
import org.jspecify.annotations.Nullable;

import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Notes when the transactions of one manager begin, because a snapshot can be that old.
 * Like Spring's own state of a transaction, the notes belong to the thread, so they also
 * serve the caches of another context. This class needs {@code spring-tx}. Thread-safe.
 */
public final class SnapshotListener implements TransactionExecutionListener {

	/** The thread's transactions, the innermost first. */
	private static final ThreadLocal<@Nullable Start> starts = new ThreadLocal<>();

	@Override
	public void beforeBegin(TransactionExecution transaction) {
		if (!transaction.isNested()) {
			PersistenceScope.prepareTransaction(transaction);
		}
	}

	@Override
	public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
		// A savepoint keeps the snapshot of its transaction
		if (failure == null && !transaction.isNested()) {
			PersistenceScope.beginTransaction(transaction, transaction::isCompleted);
			starts.set(new Start(this, transaction, System.nanoTime(), innermost()));
		}
	}

	@Override
	public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
		forget(transaction);
	}

	@Override
	public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
		forget(transaction);
	}

	private static void forget(TransactionExecution transaction) {
		Start start = innermost();
		if (start != null && Identity.isSame(start.transaction(), transaction)) {
			starts.set(start.outer());
		}
		PersistenceScope.end(transaction);
	}

	/** Spring does not report the end of a transaction after some failed callbacks. */
	private static @Nullable Start innermost() {
		Start start = starts.get();
		while (start != null && start.transaction().isCompleted()) {
			start = start.outer();
		}
		return start;
	}

	/**
	 * Returns the transactions in which this thread can read. An inner transaction
	 * suspends only those of its own manager.
	 */
	private static List<Start> readable() {
		List<Start> readable = new ArrayList<>();
		for (Start start = innermost(); start != null; start = start.outer()) {
			SnapshotListener listener = start.listener();
			if (readable.stream().noneMatch((inner) -> Identity.isSame(inner.listener(), listener))) {
				readable.add(start);
			}
		}
		return readable;
	}

	/**
	 * Returns whether this thread can read in a transaction that began before a time.
	 * @param nanos a value of {@link System#nanoTime()}
	 */
	static boolean hasBegunBefore(long nanos) {
		return readable().stream().anyMatch((start) -> nanos - start.nanos() > 0);
	}

	/** Returns whether this thread may read from a snapshot, which can cost a query. */
	static boolean mayReadFromSnapshot() {
		List<Start> readable = readable();
		return readable.isEmpty() || SnapshotIsolation.mayBeUsed(readable.size() > 1);
	}

	private record Start(SnapshotListener listener, TransactionExecution transaction, long nanos,
			@Nullable Start outer) {
	}

}
