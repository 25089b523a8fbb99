package io.membership.spring.boot.autoconfigure.bus;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.LoopbackCluster;
import io.membership.spring.boot.autoconfigure.internal.trace.ClusterEventTracing;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.health.autoconfigure.actuate.endpoint.HealthEndpointAutoConfiguration;
import org.springframework.boot.health.autoconfigure.registry.HealthContributorRegistryAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.bus.BusAutoConfiguration;
import org.springframework.cloud.bus.BusProperties;
import org.springframework.cloud.bus.BusRefreshAutoConfiguration;
import org.springframework.cloud.bus.PathServiceMatcherAutoConfiguration;
import org.springframework.cloud.bus.endpoint.RefreshBusEndpoint;
import org.springframework.cloud.bus.event.PathDestinationFactory;
import org.springframework.cloud.bus.jackson.BusJacksonAutoConfiguration;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

/**
 * Tests for the rolling refresh, with real nodes.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class RollingRefreshCoordinatorTests {

	private final LoopbackCluster cluster = new LoopbackCluster();

	/**
	 * In order: the coordinator, two participants, and one instance without rolling
	 * refresh.
	 */
	private final List<ConfigurableApplicationContext> instances = new ArrayList<>();

	private final List<Integer> refreshed = new CopyOnWriteArrayList<>();

	private volatile Runnable firstParticipantAction;

	private volatile boolean unhealthy;

	@BeforeAll
	void start() {
		List<Membership> nodes = Stream.generate(this::startNode)
			.limit(4)
			.sorted(Comparator.comparing((node) -> node.myself().uri()))
			.toList();
		for (Membership node : nodes) {
			int number = this.instances.size();
			AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
			TestPropertyValues
				.of("spring.cloud.bus.id=shop:" + number + ":x", "membership.bus.allow-unprotected=true",
						"membership.bus.in-turn=" + (number < 3))
				.applyTo(context);
			context.registerBean(Membership.class, () -> node);
			context.registerBean("shop", HealthIndicator.class,
					() -> () -> (this.unhealthy ? Health.down() : Health.up()).build());
			context.registerBean(ContextRefresher.class, () -> refresher(number, context));
			context.register(Bus.class);
			context.refresh();
			this.instances.add(context);
			node.addMember(nodes.get(0).myself().uri());
		}
		await()
			.until(() -> nodes.stream().allMatch((node) -> node.members().size() == 4 && participantCount(node) == 3));
	}

	private Membership startNode() {
		return this.cluster.start(Membership.builder().bindAddress("127.0.0.1").advertisedHost("127.0.0.1").port(0));
	}

	private ContextRefresher refresher(int number, ConfigurableApplicationContext context) {
		return new ContextRefresher(context, null, new RefreshAutoConfiguration.RefreshProperties()) {

			@Override
			public synchronized Set<String> refresh() {
				if (number == 1) {
					RollingRefreshCoordinatorTests.this.firstParticipantAction.run();
				}
				RollingRefreshCoordinatorTests.this.refreshed.add(number);
				return Set.of();
			}

			@Override
			protected void updateEnvironment() {
			}

		};
	}

	@BeforeEach
	void reset() {
		this.refreshed.clear();
		this.unhealthy = false;
		this.firstParticipantAction = () -> {
		};
	}

	@AfterAll
	void stop() {
		this.instances.forEach(ConfigurableApplicationContext::close);
		this.cluster.close();
	}

	@Test
	void waitsForASlowInstanceAndRefreshesEachOnce() {
		List<String> received = new CopyOnWriteArrayList<>();
		node(2).addPublishedEventListener((event) -> received.add(event.name()));
		this.firstParticipantAction = () -> await()
			.until(() -> Collections.frequency(received, RollingRefreshCoordinator.REQUEST_EVENT) >= 2);
		refresh("shop");
		await().until(() -> this.refreshed.contains(3));
		refresh("shop", "2");
		assertThat(this.refreshed).startsWith(1, 2).containsExactlyInAnyOrder(1, 2, 3, 0, 2);
	}

	@Test
	void stopsAtTheFirstInstanceThatFails() {
		this.firstParticipantAction = () -> {
			throw new IllegalArgumentException("hunter2");
		};
		assertThatIllegalStateException().isThrownBy(() -> refresh("shop"))
			.withMessageContainingAll(node(1).myself().uri().toString(), "IllegalArgumentException")
			.withMessageNotContaining("hunter2");
		assertThat(this.refreshed).isEmpty();
	}

	@Test
	void stopsAtTheFirstInstanceWhoseHealthIsDown() {
		this.firstParticipantAction = () -> this.unhealthy = true;
		assertThatIllegalStateException().isThrownBy(() -> refresh("shop")).withMessageContaining("DOWN");
		assertThat(this.refreshed).containsExactly(1);
	}

	@Test
	void stopsAtAnInstanceThatTimesOutOrLeaves() {
		Membership caller = startNode();
		Membership silent = startNode();
		RollingRefreshCoordinator coordinator = new RollingRefreshCoordinator(transport(caller), Duration.ofSeconds(1));
		silent.setPayload(RollingRefreshCoordinator.PAYLOAD_KEY, List.of(1, "membership.bus.springCloudBus"));
		silent.addMember(caller.myself().uri());
		await().until(() -> participantCount(caller) == 2);
		assertThatIllegalStateException().isThrownBy(() -> coordinator.refreshAll("1", "{}"))
			.withMessageContaining("turn-timeout");
		silent.addPublishedEventListener((event) -> {
			if (event.value().toString().contains("fatal")) {
				silent.leave();
			}
		});
		RollingRefreshCoordinator longTimeoutCoordinator = new RollingRefreshCoordinator(transport(caller),
				Duration.ofMinutes(1));
		assertThatIllegalStateException().isThrownBy(() -> longTimeoutCoordinator.refreshAll("2", "fatal"))
			.withMessageContaining("left or was declared dead");
	}

	private static ClusterBusTransport transport(Membership node) {
		return new ClusterBusTransport(node, new MembershipBusProperties(), new BusProperties(),
				new ClusterEventTracing(new StaticListableBeanFactory()));
	}

	private static long participantCount(Membership node) {
		return node.members()
			.values()
			.stream()
			.filter((member) -> member.payload().containsKey(RollingRefreshCoordinator.PAYLOAD_KEY))
			.count();
	}

	private Membership node(int number) {
		return this.instances.get(number).getBean(Membership.class);
	}

	private void refresh(String... destination) {
		new RefreshBusEndpoint(this.instances.get(0), "shop:0:x", new PathDestinationFactory())
			.busRefreshWithDestination(destination);
	}

	@ImportAutoConfiguration({ PathServiceMatcherAutoConfiguration.class, BusAutoConfiguration.class,
			BusRefreshAutoConfiguration.class, BusJacksonAutoConfiguration.class, MembershipBusAutoConfiguration.class,
			HealthEndpointAutoConfiguration.class, HealthContributorRegistryAutoConfiguration.class })
	static class Bus {

	}

}
