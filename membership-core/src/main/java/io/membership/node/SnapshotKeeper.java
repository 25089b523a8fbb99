package io.membership.node;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves a node's snapshot, if a file is configured: after changes at a limited rate, and
 * when the node stops. It writes on its own thread, because a disk can take seconds. The
 * protocol and the listeners therefore never wait for the disk, and slow listeners do not
 * delay a write. Guarded by the lock of the node's facade.
 */
final class SnapshotKeeper {

	private static final Logger logger = LoggerFactory.getLogger(SnapshotKeeper.class);

	/** The interval between checks for changes. */
	private static final Duration CHECK = Duration.ofMillis(500);

	/** The minimum interval between writes, including failed writes. */
	private static final Duration PAUSE = Duration.ofSeconds(3);

	/** How long the shutdown waits for the final write. */
	private static final Duration PATIENCE = Duration.ofSeconds(2);

	private final @Nullable SnapshotFile file;

	private final Failures failures;

	private final Duration check;

	private final Duration pause;

	private @Nullable Run run;

	SnapshotKeeper(@Nullable Path file, Failures failures) {
		this(file, failures, CHECK, PAUSE);
	}

	SnapshotKeeper(@Nullable Path file, Failures failures, Duration check, Duration pause) {
		this.file = (file != null) ? new SnapshotFile(file) : null;
		this.failures = failures;
		this.check = check;
		this.pause = pause;
	}

	/** Returns the snapshot of an earlier process, or {@code null} if there is none. */
	@Nullable Snapshot read() {
		return (this.file != null) ? this.file.read() : null;
	}

	/** Starts the writer thread. The supplier must be thread-safe. */
	void start(String threadName, Supplier<Snapshot> current) {
		if (this.file != null) {
			this.run = new Run(this.file, threadName, current);
			this.run.begin();
		}
	}

	/**
	 * Tells the writer thread to stop after the final snapshot. Does not block.
	 * @param last the final snapshot, or {@code null} to write nothing more
	 */
	void release(@Nullable Snapshot last) {
		if (this.run != null) {
			this.run.last = last;
			this.run.ended.countDown();
		}
	}

	/** Waits, with a timeout, until the final snapshot is written. */
	void await() {
		if (this.run != null) {
			this.run.await();
			this.run = null;
		}
	}

	/** The writer thread for one run of the node. */
	private final class Run {

		private final SnapshotFile file;

		private final Supplier<Snapshot> current;

		private final Thread thread;

		private final CountDownLatch ended = new CountDownLatch(1);

		private Duration wait;

		private @Nullable Snapshot written;

		private volatile @Nullable Snapshot last;

		/** Whether the shutdown has stopped waiting for the final write. */
		private volatile boolean abandoned;

		Run(SnapshotFile file, String threadName, Supplier<Snapshot> current) {
			this.file = file;
			this.current = current;
			this.wait = SnapshotKeeper.this.check;
			BooleanSupplier step = this::keep;
			this.thread = new Thread(() -> SnapshotKeeper.this.failures.persist("the snapshot writer", step),
					threadName);
			this.thread.setDaemon(true);
		}

		void begin() {
			this.thread.start();
		}

		/**
		 * Waits, writes the snapshot if it has changed, and returns whether to continue.
		 */
		private boolean keep() {
			boolean isLast = awaitEnd();
			// Assume the longer interval, so that it also applies if this step throws
			this.wait = SnapshotKeeper.this.pause;
			Snapshot snapshot = isLast ? this.last : this.current.get();
			// Clear the interrupt status, which would close the file channel during the
			// write
			Thread.interrupted();
			if (this.abandoned || snapshot == null) {
				return false;
			}
			if (!write(snapshot)) {
				this.wait = SnapshotKeeper.this.check;
			}
			return !isLast;
		}

		/**
		 * Waits for the interval, and returns whether the node has stopped. An interrupt
		 * only causes an early check, which is harmless.
		 */
		private boolean awaitEnd() {
			try {
				return this.ended.await(this.wait.toNanos(), TimeUnit.NANOSECONDS);
			}
			catch (InterruptedException ex) {
				return this.ended.getCount() == 0;
			}
		}

		/**
		 * Writes the snapshot if it has changed, and returns whether a write was
		 * attempted.
		 */
		private boolean write(Snapshot snapshot) {
			if (snapshot.equals(this.written)) {
				return false;
			}
			if (this.file.write(snapshot)) {
				this.written = snapshot;
			}
			return true;
		}

		void await() {
			if (!Patience.awaitEnd(this.thread, PATIENCE)) {
				logger.warn(
						"The final snapshot was not written in time: file={} timeout={}. The disk may be slow; the next"
								+ " start uses the previous snapshot.",
						this.file, PATIENCE);
				this.abandoned = true;
				this.thread.interrupt();
			}
		}

	}

}
