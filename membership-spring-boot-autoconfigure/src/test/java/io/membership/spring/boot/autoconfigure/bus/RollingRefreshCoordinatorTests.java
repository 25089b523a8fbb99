package io.membership.spring.boot.autoconfigure.bus;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

import io.membership.EventRejectedException;
import io.membership.Membership;
import io.membership.MembershipOptions;
import io.membership.PublishedEventListener;
import io.membership.spring.boot.autoconfigure.LoopbackCluster;
import io.membership.spring.boot.autoconfigure.internal.property.InvalidMembershipPropertyException;
import io.membership.spring.boot.autoconfigure.internal.property.PropertyRefreshListener;
import io.membership.spring.boot.autoconfigure.internal.trace.ClusterEventTracing;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.health.autoconfigure.registry.HealthContributorRegistryAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.bus.BusAutoConfiguration;
import org.springframework.cloud.bus.BusBridge;
import org.springframework.cloud.bus.BusProperties;
import org.springframework.cloud.bus.BusRefreshAutoConfiguration;
import org.springframework.cloud.bus.PathServiceMatcherAutoConfiguration;
import org.springframework.cloud.bus.endpoint.RefreshBusEndpoint;
import org.springframework.cloud.bus.event.PathDestinationFactory;
import org.springframework.cloud.bus.event.RefreshRemoteApplicationEvent;
import org.springframework.cloud.bus.jackson.BusJacksonAutoConfiguration;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.util.Assert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.atMostOnce;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

/**
 * Tests for the rolling refresh, with real nodes. Each test has its own, because the
 * release of a lock can arrive after the refresh has returned.
 */
class RollingRefreshCoordinatorTests {

	private final LoopbackCluster cluster = new LoopbackCluster();

	/**
	 * In order: the coordinator and two more participants of the service {@code shop},
	 * one of its instances without rolling refresh, and a participant of {@code billing}.
	 */
	private final List<ConfigurableApplicationContext> instances = new ArrayList<>();

	private final List<Integer> refreshed = new CopyOnWriteArrayList<>();

	/** Runs during the refresh of each instance, and receives the instance's number. */
	private volatile IntConsumer duringRefresh = (_) -> {
	};

	/** Tests whether the {@code @RefreshScope} bean of an instance cannot be created. */
	private volatile IntPredicate isBeanBroken = (_) -> false;

	private volatile IntPredicate rejectsKeys = (_) -> false;

	private volatile boolean unhealthy;

	@BeforeEach
	void start() {
		List<Membership> nodes = Stream.generate(this::startNode)
			.limit(5)
			.sorted(Comparator.comparing((node) -> node.myself().uri()))
			.toList();
		for (Membership node : nodes) {
			int number = this.instances.size();
			AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
			TestPropertyValues
				.of("spring.cloud.bus.id=" + busId(number), "membership.bus.allow-unprotected=true",
						"membership.bus.in-turn=" + (number != 3))
				.applyTo(context);
			context.registerBean(Membership.class, () -> node);
			context.registerBean("shop", HealthIndicator.class,
					() -> () -> (this.unhealthy ? Health.down() : Health.up()).build());
			context.registerBean(ContextRefresher.class, () -> refresher(number, context));
			context.registerBean(RefreshScope.class);
			context.registerBean("limit", Integer.class, () -> {
				Assert.state(!this.isBeanBroken.test(number), "hunter2");
				return number;
			}, (definition) -> definition.setScope("refresh"));
			context.registerBean("unused", String.class, () -> {
				throw new IllegalStateException("This lazy bean must never be created");
			}, (definition) -> definition.setScope("refresh"), (definition) -> definition.setLazyInit(true));
			context.registerBean(PropertyRefreshListener.Participant.class,
					() -> new PropertyRefreshListener.Participant("The node", 0, () -> {
						if (this.rejectsKeys.test(number)) {
							throw new InvalidMembershipPropertyException("membership.encryption.keys", "hunter2", "Bad",
									"Fix it.");
						}
					}));
			context.register(PropertyRefreshListener.class, Bus.class);
			context.refresh();
			this.instances.add(context);
			node.addMember(nodes.get(0).myself().uri());
		}
		await().until(() -> nodes.stream()
			.allMatch((node) -> node.members().size() == 5 && count(node, BusIdentity.PAYLOAD_KEY) == 4));
	}

	private Membership startNode() {
		return this.cluster.start(LoopbackCluster.builder().options(MembershipOptions.DEFAULTS));
	}

	private ContextRefresher refresher(int number, ConfigurableApplicationContext context) {
		return new ContextRefresher(context, null, new RefreshAutoConfiguration.RefreshProperties()) {

			@Override
			public synchronized Set<String> refresh() {
				RollingRefreshCoordinatorTests.this.duringRefresh.accept(number);
				context.publishEvent(new EnvironmentChangeEvent(context, Set.of()));
				context.getBean(RefreshScope.class).refreshAll();
				RollingRefreshCoordinatorTests.this.refreshed.add(number);
				return Set.of();
			}

			@Override
			protected void updateEnvironment() {
			}

		};
	}

	@AfterEach
	void stop() {
		this.instances.forEach(ConfigurableApplicationContext::close);
		this.cluster.close();
	}

	@Test
	@Tag("slow")
	void waitsForASlowInstanceAndRefreshesEachOnce() {
		List<String> received = new CopyOnWriteArrayList<>();
		node(2).addPublishedEventListener((event) -> received.add(event.name()));
		this.duringRefresh = (_) -> await()
			.until(() -> Collections.frequency(received, RollingRefreshCoordinator.REQUEST_EVENT) >= 2);
		refresh("shop");
		await().until(() -> this.refreshed.contains(3));
		refresh("shop", "2");
		assertThat(this.refreshed).containsExactly(1, 2, 0, 3, 2);
	}

	@Test
	void stopsAtTheFirstInstanceThatFails() {
		this.duringRefresh = (number) -> Assert.isTrue(number != 1, "hunter2");
		assertThatIllegalStateException().isThrownBy(() -> refresh("shop"))
			.withMessageContainingAll(node(1).myself().uri().toString(), "IllegalArgumentException")
			.withMessageNotContaining("hunter2");
		assertThat(this.refreshed).isEmpty();
	}

	@Test
	void stopsAtTheFirstInstanceWhoseHealthIsDownWithoutAHealthEndpoint() {
		this.duringRefresh = (_) -> this.unhealthy = true;
		assertThatIllegalStateException().isThrownBy(() -> refresh("shop")).withMessageContaining("DOWN (shop)");
		assertThat(this.refreshed).containsExactly(1);
	}

	@Test
	void stopsAtAnInstanceThatRejectsAPropertyAndReportsEachInstance() {
		this.rejectsKeys = (number) -> number == 2;
		assertThatIllegalStateException().isThrownBy(() -> refresh("shop"))
			.withMessage(
					"The rolling refresh stopped at %s: it has rejected 'membership.encryption.keys', see its log. "
							+ "Refreshed: [%s]. Not refreshed: [%s].",
					node(2).myself().uri(), node(1).myself().uri(), node(0).myself().uri());
		assertThat(this.refreshed).containsExactly(1, 2);
	}

	@Test
	void instancesTakeTurnsEvenIfTheSenderDoesNot() {
		this.duringRefresh = (_) -> this.unhealthy = true;
		assertThatIllegalStateException()
			.isThrownBy(() -> endpoint(3).busRefreshWithDestination(new String[] { "billing" }))
			.withMessageContaining("stopped at " + node(4).myself().uri());
	}

	@ParameterizedTest
	@CsvSource({ "billing:**", "nobody:**" })
	void senderWithoutGossipFailsWithoutWaiting(String destination) {
		node(3).updateOptions((options) -> options.extensions(Set.of()));
		Membership sender = mock(Membership.class, delegatesTo(node(3)));
		RollingRefreshCoordinator coordinator = new RollingRefreshCoordinator(transport(sender), Duration.ofSeconds(2),
				null);
		assertThatExceptionOfType(EventRejectedException.class)
			.isThrownBy(() -> coordinator
				.refreshAll(new RefreshRemoteApplicationEvent(this, busId(3), () -> destination), "{}"))
			.withMessageContaining("gossip extension is disabled");
		verify(sender, atMostOnce()).publish(any(), any());
	}

	@Test
	void refreshFromADestroyMethodTakesTurns() {
		ConfigurableApplicationContext sender = this.instances.get(3);
		BusBridge bridge = sender.getBean(BusBridge.class);
		((DefaultListableBeanFactory) sender.getBeanFactory()).destroySingleton("membership.busTurns");
		bridge.send(new RefreshRemoteApplicationEvent(this, busId(3), () -> "billing:**"));
		assertThat(this.refreshed).containsExactly(4);
	}

	@Test
	void interruptOfTheCallerEndsNoTurn() {
		Thread caller = Thread.currentThread();
		AtomicBoolean isFirstOwnTurn = new AtomicBoolean(true);
		this.duringRefresh = (number) -> {
			if (number == 1) {
				caller.interrupt();
			}
			else if (number == 0) {
				assertThat(Thread.currentThread()).as("keeps the caller's locks and transaction").isSameAs(caller);
				Assert.state(!caller.isInterrupted(), "The turn began with an interrupt");
				if (isFirstOwnTurn.getAndSet(false)) {
					caller.interrupt();
					throw new IllegalStateException("The request to the Config Server was interrupted");
				}
			}
		};
		try {
			refresh("shop");
		}
		finally {
			assertThat(Thread.interrupted()).isTrue();
		}
		await().until(() -> this.refreshed.equals(List.of(1, 2, 0, 3)));
	}

	@ParameterizedTest
	@CsvSource({ "1, 1", "0, 3" })
	@Tag("slow")
	void stopsAtTheFirstInstanceWithABrokenRefreshScopeBean(int broken, int expectedRefreshes) {
		this.isBeanBroken = (number) -> number == broken;
		assertThatIllegalStateException().isThrownBy(() -> refresh("shop"))
			.withMessageContainingAll(node(broken).myself().uri().toString(), "Exception")
			.withMessageNotContaining("hunter2");
		assertThat(this.refreshed).hasSize(expectedRefreshes).endsWith(broken);
		this.refreshed.clear();
		assertThatIllegalStateException().isThrownBy(() -> endpoint(broken).busRefresh());
		assertThat(this.refreshed).as("a second attempt through the broken instance").containsExactly(broken);
		this.isBeanBroken = (_) -> false;
		endpoint(broken).busRefreshWithDestination(new String[] { "shop", String.valueOf(broken) });
	}

	@Test
	@Tag("slow")
	void runningRefreshOfAnotherServiceDoesNotBlock() {
		CompletableFuture<Void> billingStarted = new CompletableFuture<>();
		CompletableFuture<Void> shopEnded = new CompletableFuture<>();
		this.duringRefresh = (number) -> {
			if (number == 4) {
				billingStarted.complete(null);
				shopEnded.orTimeout(20, TimeUnit.SECONDS).join();
			}
		};
		CompletableFuture<Void> billing = refreshInBackground(0, "billing");
		billingStarted.orTimeout(20, TimeUnit.SECONDS).join();
		refresh("shop", "2");
		shopEnded.complete(null);
		billing.join();
		assertThat(this.refreshed).containsExactly(2, 4);
	}

	@Test
	void concurrentRefreshesOfOneServiceTakeTurns() {
		instanceWaitsForTheTurnOfAnotherInstanceOfItsService(0, 1, 2, false);
	}

	@ParameterizedTest
	@CsvSource({ "1, 2, 8, false", "2, 0, 2, true" })
	@Tag("slow")
	void instanceWaitsForTheTurnOfAnotherInstanceOfItsService(int first, int second, int seconds, boolean firstFails) {
		this.isBeanBroken = (number) -> firstFails && number == first;
		AtomicInteger secondRequests = new AtomicInteger();
		CompletableFuture<Void> firstStarted = new CompletableFuture<>();
		CompletableFuture<Void> mayEnd = new CompletableFuture<>();
		this.duringRefresh = (number) -> {
			if (number == first) {
				firstStarted.complete(null);
				mayEnd.orTimeout(20, TimeUnit.SECONDS).join();
			}
		};
		CompletableFuture<Void> one = refreshInBackground(0, "shop", String.valueOf(first));
		firstStarted.orTimeout(20, TimeUnit.SECONDS).join();
		PublishedEventListener counter = (event) -> secondRequests
			.addAndGet((event.name().equals(RollingRefreshCoordinator.REQUEST_EVENT)
					&& event.origin().equals(node(4).myself().uri())) ? 1 : 0);
		node(3).addPublishedEventListener(counter);
		CompletableFuture<Void> other = refreshInBackground(4, "shop", String.valueOf(second));
		// The request is repeated every second, so the first case outlasts a lease
		await().atMost(Duration.ofSeconds(20)).until(() -> secondRequests.get() >= seconds || other.isDone());
		mayEnd.complete(null);
		Throwable failure = catchThrowable(CompletableFuture.allOf(one, other)::join);
		node(3).removePublishedEventListener(counter);
		assertThat(failure != null).isEqualTo(firstFails);
		assertThat(this.refreshed).isEqualTo(firstFails ? List.of(first) : List.of(first, second));
	}

	@Test
	@Tag("slow")
	void stopsAtAnInstanceThatTimesOutOrLeaves() {
		Membership caller = startNode();
		Membership silent = startNode();
		RollingRefreshCoordinator coordinator = new RollingRefreshCoordinator(transport(caller), Duration.ofSeconds(1),
				null);
		silent.setPayload(RollingRefreshCoordinator.PAYLOAD_KEY, List.of(1, "membership.bus.springCloudBus"));
		silent.addMember(caller.myself().uri());
		await().until(() -> count(caller, RollingRefreshCoordinator.PAYLOAD_KEY) == 1);
		assertThatIllegalStateException().isThrownBy(() -> coordinator.refreshAll(event(), "{}"))
			.withMessageContaining("turn-timeout");
		silent.addPublishedEventListener((event) -> {
			if (event.value().toString().contains("fatal")) {
				silent.leave();
			}
		});
		RollingRefreshCoordinator longTimeoutCoordinator = new RollingRefreshCoordinator(transport(caller),
				Duration.ofMinutes(1), null);
		assertThatIllegalStateException().isThrownBy(() -> longTimeoutCoordinator.refreshAll(event(), "fatal"))
			.withMessageContaining("left or was declared dead");
	}

	private static ClusterBusTransport transport(Membership node) {
		return new ClusterBusTransport(node, new MembershipBusProperties(), new BusProperties(),
				new ClusterEventTracing(new StaticListableBeanFactory()));
	}

	private static long count(Membership node, String payloadKey) {
		return node.members().values().stream().filter((member) -> member.payload().containsKey(payloadKey)).count();
	}

	private Membership node(int number) {
		return this.instances.get(number).getBean(Membership.class);
	}

	private static RefreshRemoteApplicationEvent event() {
		return new RefreshRemoteApplicationEvent("test", busId(0), () -> "**");
	}

	private static String busId(int number) {
		return ((number < 4) ? "shop:" : "billing:") + number + ":x";
	}

	private void refresh(String... destination) {
		endpoint(0).busRefreshWithDestination(destination);
	}

	private CompletableFuture<Void> refreshInBackground(int coordinator, String... destination) {
		return CompletableFuture.runAsync(() -> endpoint(coordinator).busRefreshWithDestination(destination),
				(task) -> new Thread(task).start());
	}

	private RefreshBusEndpoint endpoint(int number) {
		return new RefreshBusEndpoint(this.instances.get(number), busId(number), new PathDestinationFactory());
	}

	@ImportAutoConfiguration({ PathServiceMatcherAutoConfiguration.class, BusAutoConfiguration.class,
			BusRefreshAutoConfiguration.class, BusJacksonAutoConfiguration.class, MembershipBusAutoConfiguration.class,
			HealthContributorRegistryAutoConfiguration.class })
	static class Bus {

	}

}
