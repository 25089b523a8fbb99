package io.membership.benchmark;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

import io.membership.Membership;
import io.membership.Ownership;
import io.membership.spring.boot.autoconfigure.ownership.MembershipOwnershipAutoConfiguration;
import io.membership.spring.boot.autoconfigure.sharding.MembershipShardingAutoConfiguration;
import io.membership.spring.boot.sharding.ClusterShards;
import io.membership.spring.boot.sharding.ShardedJob;
import io.membership.spring.boot.sharding.ShardedOperation;
import io.micrometer.core.instrument.MeterRegistry;
import org.jspecify.annotations.Nullable;

import org.springframework.context.ApplicationContext;
import org.springframework.util.Assert;

/**
 * Counts with a sharded job, in Spring applications with an encryption key and meters.
 * With a database, the job writes through. Otherwise, it writes behind into a map.
 */
final class MembershipKeyedCounters implements KeyedCounters {

	private static final String JOB = "counters";

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private final Map<String, Long> saved = new ConcurrentHashMap<>();

	private final List<Instance> instances;

	MembershipKeyedCounters(CounterSetup setup) throws InterruptedException {
		Map<String, Object> properties = new HashMap<>(LoopbackApplications.ENCRYPTED);
		setup.seeds().forEach((seed) -> properties.put(LoopbackApplications.SEEDS, seed));
		this.instances = LoopbackApplications.startCluster(setup.members(), properties, (_, _) -> {
		}, MembershipOwnershipAutoConfiguration.class, MembershipShardingAutoConfiguration.class)
			.stream()
			.map((context) -> startJob(context, setup.openTable()))
			.toList();
	}

	private Instance startJob(ApplicationContext context, @Nullable CounterTable table) {
		ClusterShards shards = context.getBean(ClusterShards.class);
		ShardedJob<Counter> job = (table != null) ? writeThrough(shards, table) : writeBehind(shards);
		return new Instance(context.getBean(Membership.class), job.ownership(), context.getBean(MeterRegistry.class),
				job.handle("add", Addition.class, Long.class, Counter::add));
	}

	private static ShardedJob<Counter> writeThrough(ClusterShards shards, CounterTable table) {
		return shards.writeThrough(JOB, (key) -> new Counter(table.load(key)), (key, counter) -> {
			table.saveFenced(key, counter.value, counter.stored);
			counter.stored = counter.value;
		});
	}

	private ShardedJob<Counter> writeBehind(ClusterShards shards) {
		return shards.writeBehind(JOB, (key) -> new Counter(this.saved.getOrDefault(key, 0L)),
				(key, counter) -> this.saved.put(key, counter.value));
	}

	@Override
	public CompletableFuture<Long> add(int member, String key, Addition addition) {
		return this.instances.get(member).add().send(key, addition, TIMEOUT);
	}

	@Override
	public boolean isOwner(int member, String key) {
		return this.instances.get(member).ownership().isMine(key);
	}

	@Override
	public boolean isSettled(int members) {
		return this.instances.stream()
			.map(Instance::ownership)
			.allMatch((job) -> job.owners("key", members).size() == members && job.isSettled());
	}

	@Override
	public int seedPort() {
		return this.instances.getFirst().node().myself().uri().port();
	}

	/**
	 * Loads keys on the first member, which then withdraws. Afterwards, it takes part
	 * again, and has no key in memory. All members must be in this JVM.
	 */
	Move move(int count) {
		int members = this.instances.size();
		KeyCallers callers = new KeyCallers(this, members);
		Instance leaving = this.instances.getFirst();
		List<Instance> others = this.instances.subList(1, members);
		List<String> keys = IntStream.iterate(0, (key) -> key + 1)
			.mapToObj(KeyCallers::key)
			.filter(leaving.ownership()::isMine)
			.limit(count)
			.toList();
		long sum = callers.addToEach(keys, Addition.ONE);
		Assert.state(leaving.loadedKeys() == count, "The member has other keys in memory than those that move");
		// The garbage of the loading is not part of the move
		System.gc();
		long start = System.nanoTime();
		leaving.ownership().withdraw();
		await(() -> leaving.loadedKeys() == 0
				&& others.stream().anyMatch((other) -> other.ownership().isMine(keys.getLast())));
		long handedOver = System.nanoTime();
		Assert.state(callers.addToEach(keys, Addition.ZERO) == sum, "The move has changed a counter");
		long reloaded = System.nanoTime();
		leaving.ownership().takePart();
		await(() -> others.stream().allMatch((other) -> other.loadedKeys() == 0));
		await(() -> isSettled(members));
		return new Move(handedOver - start, reloaded - start);
	}

	private static void await(BooleanSupplier condition) {
		LoopbackApplications.await("The keys do not settle", condition);
	}

	/**
	 * The times from a withdrawal.
	 *
	 * @param handoverNanos until all keys are saved, and a next owner may load them
	 * @param reloadNanos until each key has answered a call on its next owner
	 */
	record Move(long handoverNanos, long reloadNanos) {
	}

	private static final class Counter {

		private long value;

		/** The value in the database, which fences the next write. */
		private long stored;

		Counter(long stored) {
			this.value = stored;
			this.stored = stored;
		}

		long add(Addition addition) {
			this.value = addition.applyTo(this.value);
			return this.value;
		}

	}

	private record Instance(Membership node, Ownership ownership, MeterRegistry meters,
			ShardedOperation<Addition, Long> add) {

		int loadedKeys() {
			return (int) this.meters.get("membership.sharding.keys").gauge().value();
		}

	}

}
