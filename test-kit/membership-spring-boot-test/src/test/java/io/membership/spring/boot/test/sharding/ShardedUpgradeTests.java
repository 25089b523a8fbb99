package io.membership.spring.boot.test.sharding;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.membership.net.Platform;
import io.membership.spring.boot.autoconfigure.node.MembershipAutoConfiguration;
import io.membership.spring.boot.autoconfigure.sharding.MembershipShardingAutoConfiguration;
import io.membership.spring.boot.sharding.ClusterShards;
import io.membership.spring.boot.sharding.ShardedJob;
import io.membership.spring.boot.sharding.ShardedOperation;
import io.membership.spring.boot.test.cache.ReleasedStarterClassLoader;
import io.membership.spring.boot.test.sharding.CounterCluster.Instance;
import io.membership.test.VirtualHost;
import io.membership.testsupport.CrossVersionAdapter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotatedBeanDefinitionReader;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

import static io.membership.spring.boot.test.sharding.CounterCluster.KEYS;
import static io.membership.spring.boot.test.sharding.CounterCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests a sharded job in a rolling upgrade from the previous release, and back. */
class ShardedUpgradeTests {

	private final Map<String, List<CompletableFuture<?>>> replies = new HashMap<>();

	private final Queue<Version> running = new ArrayDeque<>();

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void eachCallRunsOnceAndNoChangeIsLost(boolean writesThrough) {
		CounterCluster cluster = new CounterCluster(7, writesThrough);
		try (cluster) {
			// The seed stays, but only calls
			Instance seed = cluster.form(1, "membership.decline-work=true");
			Supplier<Version> released = () -> startRelease(cluster);
			Supplier<Version> current = () -> {
				Instance added = cluster.start();
				return new Version(added.context, added::increment);
			};
			for (Supplier<Version> next : List.of(released, released, current, current, released, released)) {
				this.running.add(next.get());
				call(seed::increment);
				cluster.network.run(Duration.ofSeconds(2));
				call(seed::increment);
				if (this.running.size() > 2) {
					// The previous release fails its own open calls at a shutdown
					cluster.network.run(Duration.ofSeconds(1));
					this.running.remove().context().close();
					cluster.network.run(Duration.ofMillis(100));
				}
			}
			cluster.network.run(Duration.ofSeconds(1));
			this.running.forEach((version) -> version.context().close());
		}
		assertThat(this.replies).allSatisfy((key, ofKey) -> assertThat(ofKey)
			.map((reply) -> (Integer) reply.resultNow())
			.containsExactlyInAnyOrderElementsOf(IntStream.rangeClosed(1, cluster.database.get(key)).boxed().toList()));
	}

	private void call(Function<String, CompletableFuture<?>> seed) {
		Stream.concat(Stream.of(seed), this.running.stream().map(Version::increment))
			.forEach((increment) -> KEYS.subList(0, 10)
				.forEach((key) -> IntStream.range(0, 4)
					.forEach((_) -> this.replies.computeIfAbsent(key, (_) -> new ArrayList<>())
						.add(increment.apply(key)))));
	}

	private static Version startRelease(CounterCluster cluster) {
		AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
		context.setClassLoader(ReleasedStarterClassLoader.LATEST);
		context.getBeanFactory().setBeanClassLoader(ReleasedStarterClassLoader.LATEST);
		registerPlatform(context, released(Platform.class), cluster.configure(context));
		new AnnotatedBeanDefinitionReader(context).register(released(MembershipAutoConfiguration.class),
				released(MembershipShardingAutoConfiguration.class));
		context.refresh();
		Function<String, int[]> load = (key) -> new int[] { cluster.database.getOrDefault(key, 0) };
		BiConsumer<String, int[]> save = (key, counter) -> cluster.database.put(key, counter[0]);
		BiFunction<int[], Integer, Integer> handler = (counter, amount) -> counter[0] += amount;
		Object job = invoke(ClusterShards.class, context.getBean(released(ClusterShards.class)), "job", "counters",
				load, save);
		Object add = invoke(ShardedJob.class, job, "handle", "add", Integer.class, Integer.class, handler);
		return new Version(context,
				(key) -> (CompletableFuture<?>) invoke(ShardedOperation.class, add, "send", key, 1, TIMEOUT));
	}

	private static <T> void registerPlatform(GenericApplicationContext context, Class<T> type, VirtualHost host) {
		context.registerBean(type, () -> {
			try {
				return type.cast(CrossVersionAdapter.translate(host, ReleasedStarterClassLoader.LATEST));
			}
			catch (ReflectiveOperationException ex) {
				throw new IllegalStateException(ex);
			}
		});
	}

	private static Object invoke(Class<?> type, Object target, String method, Object... arguments) {
		return ReflectionUtils.invokeMethod(ClassUtils.getMethod(released(type), method, (Class<?>[]) null), target,
				arguments);
	}

	private static Class<?> released(Class<?> current) {
		return ClassUtils.resolveClassName(current.getName(), ReleasedStarterClassLoader.LATEST);
	}

	private record Version(ConfigurableApplicationContext context, Function<String, CompletableFuture<?>> increment) {

	}

}
