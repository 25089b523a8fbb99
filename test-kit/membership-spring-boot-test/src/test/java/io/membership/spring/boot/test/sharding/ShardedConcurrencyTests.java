package io.membership.spring.boot.test.sharding;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.membership.Membership;
import io.membership.net.Platform;
import io.membership.spring.boot.autoconfigure.node.MembershipAutoConfiguration;
import io.membership.spring.boot.autoconfigure.ownership.MembershipOwnershipAutoConfiguration;
import io.membership.spring.boot.autoconfigure.sharding.MembershipShardingAutoConfiguration;
import io.membership.spring.boot.sharding.ClusterShards;
import io.membership.spring.boot.sharding.ShardedJob;
import io.membership.spring.boot.sharding.ShardedOperation;
import io.membership.testsupport.LoopbackPlatform;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests a sharded job on real threads and loopback sockets. */
@Tag("slow")
class ShardedConcurrencyTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final List<String> KEYS = IntStream.range(0, 60).mapToObj((key) -> "key-" + key).toList();

	private final Map<String, Integer> database = new ConcurrentHashMap<>();

	private final Set<String> keysInUse = ConcurrentHashMap.newKeySet();

	private final Set<String> overlappedKeys = ConcurrentHashMap.newKeySet();

	private final Phaser allKeys = new Phaser(KEYS.size());

	private final List<Instance> instances = new ArrayList<>();

	private volatile boolean isCalling = true;

	@AfterEach
	void stop() {
		this.isCalling = false;
		this.allKeys.forceTermination();
		this.instances.reversed().forEach((instance) -> instance.context.close());
	}

	@Test
	void keysRunInParallelAndEachIncrementRunsAloneAndOnceWhileAnInstanceJoinsAndLeaves() {
		Instance first = start();
		Instance second = start();
		await().until(() -> this.instances.stream()
			.allMatch((instance) -> instance.job.ownership().owners("key", 2).size() == 2));
		// No handler returns before those of all keys have begun
		assertThat(KEYS.stream().map((key) -> first.meet.send(key, null, TIMEOUT)).toList())
			.map(CompletableFuture::join)
			.containsOnly(1);

		List<CompletableFuture<List<Reply>>> callers = Stream.of(first, first, second, second)
			.map((caller) -> CompletableFuture.supplyAsync(() -> incrementUntilStopped(caller),
					Thread.ofPlatform()::start))
			.toList();
		Instance visitor = start();
		await().until(() -> visitor.increments.get() >= 1000);
		visitor.context.close();
		this.isCalling = false;
		List<Reply> replies = callers.stream().map(CompletableFuture::join).flatMap(List::stream).toList();
		second.context.close();
		first.context.close();

		assertThat(this.overlappedKeys).isEmpty();
		assertThat(KEYS).allSatisfy((key) -> assertThat(
				replies.stream().filter((reply) -> reply.key().equals(key)).map(Reply::value).sorted().toList())
			.isEqualTo(IntStream.rangeClosed(1, this.database.getOrDefault(key, 0)).boxed().toList()));
	}

	private List<Reply> incrementUntilStopped(Instance caller) {
		List<Reply> replies = new ArrayList<>();
		while (this.isCalling) {
			KEYS.stream()
				.map((key) -> caller.increment.send(key, null, TIMEOUT).thenApply((value) -> new Reply(key, value)))
				.toList()
				.forEach((reply) -> replies.add(reply.join()));
		}
		return replies;
	}

	private Instance start() {
		Instance instance = new Instance(this.instances.isEmpty() ? ""
				: this.instances.getFirst().context.getBean(Membership.class).myself().uri().toString());
		this.instances.add(instance);
		return instance;
	}

	/** Runs a load, call or save, and records if any instance runs another of its key. */
	private <T> T alone(String key, Supplier<T> work) {
		if (!this.keysInUse.add(key)) {
			this.overlappedKeys.add(key);
		}
		// Gives an overlapping call the chance to run
		LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
		T result = work.get();
		this.keysInUse.remove(key);
		return result;
	}

	private record Reply(String key, int value) {
	}

	private static final class Counter {

		private final String key;

		private int value;

		Counter(String key, int value) {
			this.key = key;
			this.value = value;
		}

	}

	private final class Instance {

		private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

		private final AtomicInteger increments = new AtomicInteger();

		private final ShardedJob<Counter> job;

		private final ShardedOperation<Void, Integer> increment;

		private final ShardedOperation<Void, Integer> meet;

		Instance(String seed) {
			// On a busy machine, a shorter suspect timeout would let a pause drop states
			TestPropertyValues
				.of("membership.address=127.0.0.1", "membership.advertise.host=127.0.0.1", "membership.port=0",
						"membership.seeds=" + seed, "membership.suspect-timeout=60s",
						"membership.encryption.key=base64:" + Base64.getEncoder().encodeToString(new byte[32]))
				.applyTo(this.context);
			this.context.registerBean(Platform.class, () -> LoopbackPlatform.INSTANCE);
			this.context.registerBean(JsonMapper.class, JsonMapper::shared);
			this.context.register(MembershipAutoConfiguration.class, MembershipOwnershipAutoConfiguration.class,
					MembershipShardingAutoConfiguration.class);
			this.context.refresh();
			Map<String, Integer> database = ShardedConcurrencyTests.this.database;
			this.job = this.context.getBean(ClusterShards.class)
				.writeBehind("counters", (key) -> alone(key, () -> new Counter(key, database.getOrDefault(key, 0))),
						(key, counter) -> alone(key, () -> database.put(key, counter.value)));
			this.increment = this.job.handle("increment", Void.class, Integer.class, (counter, _) -> {
				this.increments.incrementAndGet();
				return alone(counter.key, () -> ++counter.value);
			});
			this.meet = this.job.handle("meet", Void.class, Integer.class,
					(_, _) -> ShardedConcurrencyTests.this.allKeys.arriveAndAwaitAdvance());
		}

	}

}
