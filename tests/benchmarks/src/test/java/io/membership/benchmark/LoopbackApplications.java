package io.membership.benchmark;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.ObjIntConsumer;
import java.util.stream.Collectors;

import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.metrics.MembershipMetricsAutoConfiguration;
import io.membership.spring.boot.autoconfigure.node.MembershipAutoConfiguration;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.Configurations;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.Assert;

/** Starts Spring applications with this library that use only the loopback interface. */
final class LoopbackApplications {

	static final Map<String, Object> ENCRYPTED = Map.of("membership.encryption.key",
			"base64:" + Base64.getEncoder().encodeToString(new byte[32]));

	static final String SEEDS = "membership.seeds";

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final Duration POLL_INTERVAL = Duration.ofMillis(1);

	/** A node may miss the events of its first moments, and does not signal their end. */
	private static final Duration SETTLE_TIME = Duration.ofSeconds(2);

	private LoopbackApplications() {
	}

	/** Returns a context that has the properties, but no beans yet. */
	static AnnotationConfigApplicationContext create(Map<String, Object> further) {
		Map<String, Object> properties = new HashMap<>(Map.of("membership.address", CachingApplication.HOST,
				"membership.advertise.host", CachingApplication.HOST, "membership.port", 0));
		properties.putAll(further);
		AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
		context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("benchmark", properties));
		return context;
	}

	/**
	 * Starts applications with meters and a {@code JsonMapper}, and waits for their
	 * cluster.
	 * @param further their properties, which may name the seed of an existing cluster
	 * @param beans adds beans to the application with an index
	 * @param features the auto-configurations beside those of the node and the meters
	 */
	static List<ApplicationContext> startCluster(int members, Map<String, Object> further,
			ObjIntConsumer<AnnotationConfigApplicationContext> beans, Class<?>... features)
			throws InterruptedException {
		List<ApplicationContext> cluster = new ArrayList<>();
		while (cluster.size() < members) {
			Map<String, Object> properties = new HashMap<>(further);
			properties.putIfAbsent(SEEDS,
					cluster.stream()
						.limit(2)
						.map((seed) -> seed.getBean(Membership.class).myself().uri().toString())
						.collect(Collectors.joining(",")));
			AnnotationConfigApplicationContext context = create(properties);
			MeterRegistry meters = new SimpleMeterRegistry();
			context.registerBean(MeterRegistry.class, () -> meters);
			context.registerBean(JsonMapper.class, () -> new JsonMapper());
			beans.accept(context, cluster.size());
			context.register(Configurations.getClasses(AutoConfigurations.of(features), AutoConfigurations
				.of(MembershipAutoConfiguration.class, MembershipMetricsAutoConfiguration.class)));
			context.refresh();
			context.getBeansOfType(MeterBinder.class).values().forEach((binder) -> binder.bindTo(meters));
			cluster.add(context);
		}
		await("The cluster does not form",
				() -> cluster.stream().allMatch((each) -> each.getBean(Membership.class).members().size() >= members));
		// A benchmark runs in real time
		Thread.sleep(SETTLE_TIME);
		return cluster;
	}

	/** Polls a condition, and throws with the message if it stays false. */
	static void await(String failure, BooleanSupplier condition) {
		long deadline = System.nanoTime() + TIMEOUT.toNanos();
		while (!condition.getAsBoolean()) {
			Assert.state(deadline - System.nanoTime() > 0, failure);
			LockSupport.parkNanos(POLL_INTERVAL.toNanos());
		}
	}

}
