package io.membership.benchmark;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

import io.membership.Ownership;
import io.membership.spring.boot.autoconfigure.ownership.MembershipOwnershipAutoConfiguration;
import io.membership.spring.boot.autoconfigure.sharding.MembershipShardingAutoConfiguration;
import io.membership.spring.boot.sharding.ClusterShards;
import io.membership.spring.boot.sharding.ShardedJob;
import io.membership.spring.boot.sharding.ShardedOperation;
import io.micrometer.core.instrument.MeterRegistry;

import org.springframework.context.ApplicationContext;
import org.springframework.util.Assert;

/**
 * Counts with a sharded job, in three Spring applications with an encryption key and
 * meters. A map stands in for their database.
 */
final class MembershipKeyedCounters implements KeyedCounters {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private final Map<String, Long> database = new ConcurrentHashMap<>();

	private final List<Instance> instances;

	MembershipKeyedCounters() throws InterruptedException {
		this.instances = LoopbackApplications.startCluster(MEMBERS, LoopbackApplications.ENCRYPTED, (_, _) -> {
		}, MembershipOwnershipAutoConfiguration.class, MembershipShardingAutoConfiguration.class)
			.stream()
			.map(this::startJob)
			.toList();
		awaitSettled();
	}

	private Instance startJob(ApplicationContext context) {
		ShardedJob<long[]> job = context.getBean(ClusterShards.class)
			.writeBehind("counters", (key) -> new long[] { this.database.getOrDefault(key, 0L) },
					(key, counter) -> this.database.put(key, counter[0]));
		return new Instance(job.ownership(), context.getBean(MeterRegistry.class),
				job.handle("add", Addition.class, Long.class, (counter, addition) -> counter[0] += addition.amount()));
	}

	@Override
	public CompletableFuture<Long> add(int member, String key, int amount) {
		return this.instances.get(member).add().send(key, new Addition(amount), TIMEOUT);
	}

	/**
	 * Loads keys on the first member, which then withdraws. Afterwards, it takes part
	 * again, and has no key in memory.
	 */
	Move move(int count) {
		Instance leaving = this.instances.getFirst();
		List<Instance> others = this.instances.subList(1, MEMBERS);
		List<String> keys = IntStream.iterate(0, (key) -> key + 1)
			.mapToObj((key) -> "key-" + key)
			.filter(leaving.ownership()::isMine)
			.limit(count)
			.toList();
		long sum = KeyCallers.addToEach(this, keys, 1);
		Assert.state(leaving.loadedKeys() == count, "The member has other keys in memory than those that move");
		// The garbage of the loading is not part of the move
		System.gc();
		long start = System.nanoTime();
		leaving.ownership().withdraw();
		await(() -> leaving.loadedKeys() == 0
				&& others.stream().anyMatch((other) -> other.ownership().isMine(keys.getLast())));
		long handedOver = System.nanoTime();
		Assert.state(KeyCallers.addToEach(this, keys, 0) == sum, "The move has changed a counter");
		long reloaded = System.nanoTime();
		leaving.ownership().takePart();
		await(() -> others.stream().allMatch((other) -> other.loadedKeys() == 0));
		awaitSettled();
		return new Move(handedOver - start, reloaded - start);
	}

	private void awaitSettled() {
		await(() -> this.instances.stream()
			.map(Instance::ownership)
			.allMatch((job) -> job.owners("key", MEMBERS).size() == MEMBERS && job.isSettled()));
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

	record Addition(int amount) {
	}

	private record Instance(Ownership ownership, MeterRegistry meters, ShardedOperation<Addition, Long> add) {

		int loadedKeys() {
			return (int) this.meters.get("membership.sharding.keys").gauge().value();
		}

	}

}
