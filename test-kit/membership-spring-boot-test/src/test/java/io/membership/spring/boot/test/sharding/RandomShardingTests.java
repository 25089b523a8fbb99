package io.membership.spring.boot.test.sharding;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.membership.spring.boot.sharding.ShardedJob;
import io.membership.spring.boot.sharding.ShardedOperation;
import io.membership.spring.boot.test.sharding.CounterCluster.Instance;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.util.Assert;

import static io.membership.spring.boot.test.sharding.CounterCluster.KEYS;
import static io.membership.spring.boot.test.sharding.CounterCluster.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Calls a write-through job while instances join, leave, crash, pause and lose their
 * network, and while saves fail. An even seed has a version column, so that a partition
 * may give keys two owners. An odd seed has a quorum instead, and no partition. Set the
 * number of seeds with {@code -Dtests.shard-sequences}, and the first with
 * {@code -Dtests.shard-seed}.
 */
@Tag("sweep")
class RandomShardingTests {

	private static final int STEPS = 400;

	private static final int MAX_INSTANCES = 5;

	/** The ids of the calls that have changed each key, in their order. */
	private final Map<String, List<Integer>> rows = new HashMap<>();

	private final List<Integer> ranCalls = new ArrayList<>();

	private final List<Call> calls = new ArrayList<>();

	private final List<String> unsavedReads = new ArrayList<>();

	private final List<Application> running = new ArrayList<>();

	private final Map<Integer, Runnable> repairs = new HashMap<>();

	private final Set<Application> paused = new HashSet<>();

	private SplittableRandom random;

	private CounterCluster cluster;

	private boolean isFenced;

	private boolean isPartitioned;

	static LongStream seeds() {
		long first = Long.getLong("tests.shard-seed", 0);
		return LongStream.range(first, first + Long.getLong("tests.shard-sequences",
				Boolean.getBoolean("tests.exhaustive") ? 300 : Boolean.getBoolean("tests.all-seeds") ? 20 : 6));
	}

	@ParameterizedTest(name = "seed {0}")
	@MethodSource("seeds")
	void confirmedChangeIsStoredOnceAndInOrder(long seed) {
		this.random = new SplittableRandom(seed);
		this.isFenced = seed % 2 == 0;
		try (CounterCluster started = new CounterCluster(seed, true)) {
			this.cluster = started;
			IntStream.range(0, 4).forEach((_) -> start());
			started.network.run(Duration.ofSeconds(5));
			for (int step = 0; step < STEPS; step++) {
				Optional.ofNullable(this.repairs.remove(step)).ifPresent(Runnable::run);
				change(step);
				call();
				started.network.run(Duration.ofMillis(this.random.nextInt(this.random.nextBoolean() ? 4 : 300)));
			}
			this.repairs.values().forEach(Runnable::run);
			started.network.run(Duration.ofSeconds(10));
		}
		check("seed " + seed);
	}

	private void start() {
		this.running.add(
				new Application(this.cluster.start("membership.ownership.minimum-members=" + (this.isFenced ? 1 : 3))));
	}

	private void change(int step) {
		// The first instance is the seed
		Application one = this.running.get(1 + this.random.nextInt(this.running.size() - 1));
		int end = step + 1 + this.random.nextInt(120);
		if (this.paused.contains(one) || this.repairs.containsKey(end)) {
			return;
		}
		switch (this.random.nextInt(100)) {
			case 0, 1 -> {
				if (this.running.size() < MAX_INSTANCES) {
					start();
				}
			}
			case 2 -> stop(one, true);
			case 3 -> stop(one, false);
			case 4 -> one.job.ownership().withdraw();
			case 5, 6, 7 -> one.job.ownership().takePart(1 + this.random.nextInt(3));
			case 8 -> {
				this.paused.add(one);
				one.instance.host.freeze();
				this.repairs.put(end, () -> {
					one.instance.host.thaw();
					this.paused.remove(one);
				});
			}
			case 9 -> partition(one, end);
			default -> {
			}
		}
	}

	private void stop(Application one, boolean crashes) {
		if (this.running.size() > 3) {
			this.running.remove(one);
			if (crashes) {
				one.instance.node.crash();
			}
			one.instance.context.close();
		}
	}

	private void partition(Application one, int end) {
		if (this.isFenced && !this.isPartitioned) {
			this.isPartitioned = true;
			this.cluster.network.isolate(List.of(one.instance.host));
			this.repairs.put(end, () -> {
				this.cluster.network.heal();
				this.isPartitioned = false;
			});
		}
	}

	private void call() {
		Application caller = this.running.get(this.random.nextInt(this.running.size()));
		String key = KEYS.get(this.random.nextInt(8));
		for (int i = this.random.nextInt(5); i > 0 && !this.paused.contains(caller); i--) {
			Duration timeout = Duration.ofMillis(1 + this.random.nextInt(8000));
			int id = this.calls.size();
			this.calls.add(new Call(id, caller, key, caller.append.send(key, id, timeout)));
			CompletableFuture<?> _ = caller.last.send(key, null, timeout).thenAccept((last) -> {
				if (last != null && !row(key).contains(last)) {
					this.unsavedReads.add(key + " " + last);
				}
			});
		}
	}

	private void check(String seed) {
		assertThat(this.ranCalls).as(seed).doesNotHaveDuplicates();
		assertThat(this.unsavedReads).as(seed).isEmpty();
		Map<List<Object>, Integer> lastPositions = new HashMap<>();
		for (Call call : this.calls) {
			if (call.reply().handle((_, failure) -> failure == null).join()) {
				int position = call.reply().join();
				assertThat(row(call.key()).indexOf(call.id())).as("%s, call %d", seed, call.id()).isEqualTo(position);
				Integer previous = lastPositions.put(List.of(call.caller(), call.key()), position);
				assertThat(position).as(seed).isGreaterThan(Objects.requireNonNullElse(previous, -1));
			}
			else if (!failureOf(call.reply()).mayHaveRun()) {
				assertThat(this.ranCalls).as(seed).doesNotContain(call.id());
			}
		}
		assertThat(lastPositions).as(seed).isNotEmpty();
	}

	private List<Integer> row(String key) {
		return this.rows.getOrDefault(key, List.of());
	}

	/** A save can fail before or after its commit. */
	private void save(String key, Journal journal) {
		Assert.state(this.random.nextInt(20) > 0, "The database is down");
		Assert.state(!this.isFenced || journal.version == row(key).size(), "The row has changed");
		this.rows.put(key, List.copyOf(journal.ids));
		journal.version = journal.ids.size();
		Assert.state(this.random.nextInt(20) > 0, "The connection broke during the commit");
	}

	private record Call(int id, Application caller, String key, CompletableFuture<Integer> reply) {

	}

	private static final class Journal {

		private final List<Integer> ids;

		private int version;

		Journal(List<Integer> row) {
			this.ids = new ArrayList<>(row);
			this.version = row.size();
		}

	}

	private final class Application {

		private final Instance instance;

		private final ShardedJob<Journal> job;

		private final ShardedOperation<Integer, Integer> append;

		private final ShardedOperation<Void, Integer> last;

		Application(Instance instance) {
			this.instance = instance;
			this.job = instance.shards.writeThrough("journals", (key) -> new Journal(row(key)),
					RandomShardingTests.this::save);
			this.append = this.job.handle("append", Integer.class, Integer.class, (journal, id) -> {
				RandomShardingTests.this.ranCalls.add(id);
				journal.ids.add(id);
				return journal.ids.size() - 1;
			});
			this.last = this.job.handleRead("last", Void.class, Integer.class,
					(journal, _) -> journal.ids.isEmpty() ? null : journal.ids.getLast());
		}

	}

}
