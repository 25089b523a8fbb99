package io.membership.spring.boot.test.sharding;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.membership.spring.boot.sharding.ClusterShards;
import io.membership.spring.boot.sharding.ShardedJob;
import io.membership.spring.boot.sharding.ShardedOperation;
import io.membership.spring.boot.test.AutoConfigureTestMembership;
import io.membership.spring.boot.test.TestInstance;
import io.membership.spring.boot.test.TestMesh;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests a sharded job in a {@link TestMesh}. The first method ends while another instance
 * owns keys, so the second one depends on the reset to return them.
 */
@SpringBootTest(classes = TestMeshShardingTests.Counters.class,
		properties = "membership.messages.allow-unprotected=true")
@ImportAutoConfiguration(JacksonAutoConfiguration.class)
@AutoConfigureTestMembership
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(60)
class TestMeshShardingTests {

	@Autowired
	private TestMesh mesh;

	@Autowired
	private Counters counters;

	@Test
	@Order(1)
	void stateMovesToAnAddedInstance() {
		List<String> keys = keys("first");
		assertThat(this.counters.increment(keys)).containsOnly(1);

		Counters other = this.mesh.addInstance("b:3301").bean(Counters.class);
		assertThat(keys).anyMatch(other::owns).anyMatch(this.counters::owns);
		assertThat(this.counters.increment(keys)).containsOnly(2);
		assertThat(other.increment(keys)).containsOnly(3);
	}

	@Test
	@Order(2)
	void nextTestOwnsAllKeysAndCanAddTheSameInstance() {
		List<String> keys = keys("second");
		assertThat(keys).allMatch(this.counters::owns);
		assertThat(this.counters.increment(keys)).containsOnly(1);

		TestInstance other = this.mesh.addInstance("b:3301");
		assertThat(keys).anyMatch(other.bean(Counters.class)::owns);
		assertThat(this.counters.increment(keys)).containsOnly(2);

		other.leave();
		assertThat(this.counters.increment(keys)).containsOnly(3);
	}

	private static List<String> keys(String prefix) {
		return IntStream.range(0, 40).mapToObj((number) -> prefix + number).toList();
	}

	static class Counters {

		/** Replaces a database that all instances share. */
		private static final Map<String, Integer> stored = new ConcurrentHashMap<>();

		private final ShardedJob<AtomicInteger> job;

		private final ShardedOperation<Void, Integer> increment;

		Counters(ClusterShards shards) {
			this.job = shards.writeThrough("counters", (key) -> new AtomicInteger(stored.getOrDefault(key, 0)),
					(key, counter) -> stored.put(key, counter.get()));
			this.increment = this.job.handle("increment", Void.class, Integer.class,
					(counter, _) -> counter.incrementAndGet());
		}

		List<Integer> increment(List<String> keys) {
			return keys.stream().map((key) -> this.increment.send(key, null, Duration.ofSeconds(8)).join()).toList();
		}

		boolean owns(String key) {
			return this.job.ownership().isMine(key);
		}

	}

}
