package io.membership.node.snapshot;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import io.membership.MemberUri;
import io.membership.concurrent.ErrorReporter;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link SnapshotPersister}.
 */
@Timeout(20)
class SnapshotPersisterTests {

	private static final String THREAD = "membership-snapshot-keeper-tests";

	private static final Duration WRITE_INTERVAL = Duration.ofMillis(200);

	@TempDir
	private Path directory = Path.of("");

	private Path path = Path.of("");

	private final ErrorReporter failures = new ErrorReporter(() -> {
	});

	private SnapshotPersister persister = new SnapshotPersister(null, this.failures);

	@BeforeEach
	void prepare() {
		this.path = this.directory.resolve("snapshot");
		this.persister = new SnapshotPersister(this.path, this.failures, Duration.ofMillis(5), WRITE_INTERVAL);
	}

	@Test
	void shutdownWritesTheFinalSnapshotAndEndsTheThread() {
		this.persister.start(THREAD, () -> snapshot(1));
		this.persister.stop(snapshot(2));
		this.persister.await();
		assertThat(this.persister.read()).isEqualTo(snapshot(2));
		assertThat(threads()).isZero();
	}

	@Test
	void shutdownWithoutAFinalSnapshotWritesNothing() {
		this.persister = new SnapshotPersister(this.path, this.failures, Duration.ofHours(1), WRITE_INTERVAL);
		this.persister.start(THREAD, () -> snapshot(1));
		this.persister.stop(null);
		this.persister.await();
		assertThat(this.path).doesNotExist();
	}

	@Test
	void firstWriteIsPromptAndTheNextIsRateLimited() throws InterruptedException {
		List<NodeSnapshot> read = new CopyOnWriteArrayList<>();
		CountDownLatch askedAgain = new CountDownLatch(2);
		long begin = System.nanoTime();
		this.persister.start(THREAD, () -> {
			NodeSnapshot earlier = this.persister.read();
			read.add((earlier != null) ? earlier : snapshot(0));
			askedAgain.countDown();
			return snapshot(read.size());
		});
		assertThat(askedAgain.await(10, TimeUnit.SECONDS)).isTrue();
		assertThat(System.nanoTime() - begin).isGreaterThan(WRITE_INTERVAL.toNanos());
		assertThat(read).startsWith(snapshot(0), snapshot(1));
		this.persister.stop(null);
		this.persister.await();
	}

	@Test
	void unchangedSnapshotIsNotWrittenAgain() throws IOException, InterruptedException {
		CountDownLatch asked = new CountDownLatch(3);
		NodeSnapshot unchanged = snapshot(1);
		this.persister.start(THREAD, () -> {
			asked.countDown();
			if (asked.getCount() == 1) {
				delete(this.path);
			}
			return unchanged;
		});
		assertThat(asked.await(10, TimeUnit.SECONDS)).isTrue();
		this.persister.stop(unchanged);
		this.persister.await();
		assertThat(this.path).doesNotExist();
	}

	@Test
	void failedWriteIsRetried() throws IOException, InterruptedException {
		Path obstacle = Files.createDirectories(this.directory.resolve("snapshot.tmp").resolve("full"));
		CountDownLatch asked = new CountDownLatch(2);
		this.persister.start(THREAD, () -> {
			if (asked.getCount() == 1) {
				// The first write has failed. This runs on the writer's thread, before
				// the second write.
				delete(obstacle);
			}
			asked.countDown();
			return snapshot(1);
		});
		assertThat(asked.await(10, TimeUnit.SECONDS)).isTrue();
		this.persister.stop(snapshot(1));
		this.persister.await();
		assertThat(this.persister.read()).isEqualTo(snapshot(1));
	}

	@Test
	void unexpectedErrorDoesNotStopTheWriter() throws InterruptedException {
		CountDownLatch asked = new CountDownLatch(3);
		this.persister.start(THREAD, () -> {
			asked.countDown();
			if (asked.getCount() > 0) {
				throw new StackOverflowError("on purpose");
			}
			return snapshot(1);
		});
		assertThat(asked.await(10, TimeUnit.SECONDS)).isTrue();
		this.persister.stop(snapshot(1));
		this.persister.await();
		assertThat(this.persister.read()).isEqualTo(snapshot(1));
		assertThat(this.failures.count()).isEqualTo(2);
	}

	@Test
	void interruptDoesNotStopTheWriter() throws InterruptedException {
		CountDownLatch asked = new CountDownLatch(3);
		this.persister.start(THREAD, () -> {
			asked.countDown();
			Thread.currentThread().interrupt();
			return snapshot(asked.getCount());
		});
		assertThat(asked.await(10, TimeUnit.SECONDS)).isTrue();
		this.persister.stop(snapshot(7));
		this.persister.await();
		assertThat(this.persister.read()).isEqualTo(snapshot(7));
	}

	@Test
	void finalSnapshotIsWrittenEvenIfTheCallerIsInterrupted() {
		this.persister.start(THREAD, () -> snapshot(1));
		Thread.currentThread().interrupt();
		this.persister.stop(snapshot(2));
		this.persister.await();
		assertThat(Thread.interrupted()).isTrue();
		assertThat(this.persister.read()).isEqualTo(snapshot(2));
	}

	@Test
	void withoutAFileNothingIsSaved() {
		SnapshotPersister without = new SnapshotPersister(null, this.failures);
		without.start(THREAD, () -> snapshot(1));
		assertThat(threads()).isZero();
		without.stop(snapshot(1));
		without.await();
		assertThat(without.read()).isNull();
	}

	private static void delete(Path file) {
		try {
			Files.delete(file);
		}
		catch (IOException ex) {
			throw new AssertionError(ex);
		}
	}

	private static NodeSnapshot snapshot(long incarnation) {
		return new NodeSnapshot(MemberUri.of("host", 1), incarnation, Set.of());
	}

	private static long threads() {
		return Thread.getAllStackTraces().keySet().stream().filter((thread) -> thread.getName().equals(THREAD)).count();
	}

}
