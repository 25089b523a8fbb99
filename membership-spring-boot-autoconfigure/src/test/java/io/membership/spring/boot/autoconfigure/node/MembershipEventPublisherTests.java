package io.membership.spring.boot.autoconfigure.node;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

import io.membership.Evidence;
import io.membership.Member;
import io.membership.MemberIncarnationChangedEvent;
import io.membership.MemberPayloadChangedEvent;
import io.membership.MemberRemovedEvent;
import io.membership.MemberStatus;
import io.membership.MemberStatusChangedEvent;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.MembershipEvent;
import io.membership.MembershipListener;
import io.membership.MembershipObserver;
import io.membership.node.NodeEngine;
import io.membership.spring.boot.autoconfigure.LoopbackCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.mockito.ArgumentCaptor;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.ApplicationEventMulticaster;
import org.springframework.context.event.EventListener;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.annotation.Order;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;
import static org.mockito.BDDMockito.then;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.times;

/**
 * Tests for {@link MembershipEventPublisher}.
 */
@Timeout(30)
class MembershipEventPublisherTests {

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(MembershipAutoConfiguration.class))
		.withPropertyValues(LoopbackCluster.properties());

	@Test
	void publishesFromTheBeginningOfStartToTheEndOfStop() {
		RecordingListener events = new RecordingListener();
		this.contextRunner.withBean(RecordingListener.class, () -> events).run((context) -> {
			Membership membership = context.getBean(Membership.class);
			membership.setPayload("key", "value");
			ConfigurableApplicationContext source = context
				.getSourceApplicationContext(ConfigurableApplicationContext.class);
			source.stop();
			assertThat(events.texts).containsExactly("null->alive", "payload", "alive->left");
			source.start();
			source.stop();
			assertThat(events.texts).startsWith("null->alive", "payload", "alive->left")
				.filteredOn("alive->left"::equals)
				.hasSize(2);
			assertThat(events.threads)
				.allSatisfy((name) -> assertThat(name).startsWith("membership-").endsWith("-events"));
		});
	}

	@Test
	void publishesEachEventOnceAndInOrder() {
		RecordingListener events = new RecordingListener();
		this.contextRunner.withBean(RecordingListener.class, () -> events).run((context) -> {
			Membership membership = context.getBean(Membership.class);
			List<Object> expected = new ArrayList<>();
			for (long i = 0; i < 200; i++) {
				membership.setPayload("counter", i);
				expected.add(i);
			}
			await().until(() -> events.payloads.size() >= expected.size());
			assertThat(events.payloads).extracting((payload) -> payload.get("counter")).isEqualTo(expected);
		});
	}

	@Test
	void publishesStatusChangesOfOtherMembers() {
		RecordingListener events = new RecordingListener();
		try (LoopbackCluster cluster = new LoopbackCluster()) {
			Membership peer = cluster.start(LoopbackCluster.builderWithoutSuspicion());
			MemberUri uri = peer.myself().uri();
			this.contextRunner.withPropertyValues("membership.seeds=" + uri, "membership.suspicion-enabled=false")
				.withBean(RecordingListener.class, () -> events)
				.run((context) -> {
					LoopbackCluster.awaitStatus(context.getBean(Membership.class), uri, MemberStatus.ALIVE);
					peer.crash();
					// Until now, a pause of the JVM must not cause a suspicion
					context.getBean(Membership.class).updateOptions((options) -> options.suspicionEnabled(true));
					LoopbackCluster.awaitStatus(context.getBean(Membership.class), uri, MemberStatus.DEAD);
				});
			assertThat(events.statuses).filteredOn((event) -> event.member().uri().equals(uri))
				.extracting(MemberStatusChangedEvent::previous, MemberStatusChangedEvent::status)
				.startsWith(tuple(null, MemberStatus.ALIVE), tuple(MemberStatus.ALIVE, MemberStatus.SUSPECT),
						tuple(MemberStatus.SUSPECT, MemberStatus.DEAD));
		}
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void failingListenerIsLoggedAndCountedAndOtherListenersAreCalled(CapturedOutput output) {
		AtomicInteger failures = new AtomicInteger();
		RecordingListener events = new RecordingListener();
		this.contextRunner.withUserConfiguration(FailingListenersConfiguration.class)
			.withBean(RecordingListener.class, () -> events)
			.withBean(MembershipObserver.class, () -> new MembershipObserver() {
				@Override
				public void listenerFailed() {
					failures.incrementAndGet();
				}
			})
			.run((context) -> {
				await().untilAsserted(() -> assertThat(events.texts).containsExactly("null->alive"));
				context.getBean(Membership.class).setPayload("key", "value");
				await().untilAsserted(() -> assertThat(events.texts).containsExactly("null->alive", "payload"));
				assertThat(failures).hasValue(4);
				assertThat(output).contains("A listener of membership events failed", "first of all",
						"plain and simple");
			});
	}

	@Test
	void listenerAddedLaterReceivesEventsUntilItIsRemoved() {
		this.contextRunner.run((context) -> {
			ConfigurableApplicationContext source = context
				.getSourceApplicationContext(ConfigurableApplicationContext.class);
			Membership membership = context.getBean(Membership.class);
			List<Object> received = new CopyOnWriteArrayList<>();
			List<Object> control = new CopyOnWriteArrayList<>();
			ApplicationListener<?> listener = ApplicationListener
				.forPayload((MemberPayloadChangedEvent event) -> received.add(event));
			source.addApplicationListener(listener);
			source.addApplicationListener(
					ApplicationListener.forPayload((MemberPayloadChangedEvent event) -> control.add(event)));
			membership.setPayload("key", 1);
			await().until(() -> control.size() == 1);
			source.removeApplicationListener(listener);
			membership.setPayload("key", 2);
			await().until(() -> control.size() == 2);
			assertThat(received).hasSize(1);
		});
	}

	@Test
	void lazyListenerIsCreatedForItsFirstEvent() {
		this.contextRunner.withUserConfiguration(LazyConfiguration.class).run((context) -> {
			context.getBean(Membership.class).setPayload("key", 1);
			await()
				.untilAsserted(() -> assertThat(context.getBeanFactory().containsSingleton("lazyListener")).isTrue());
			await().untilAsserted(() -> assertThat(context.getBean(LazyListener.class).received).hasSize(1));
		});
	}

	@Test
	void customMulticasterDeliversTheEvents() {
		RecordingListener events = new RecordingListener();
		this.contextRunner.withUserConfiguration(MulticasterConfiguration.class)
			.withBean(RecordingListener.class, () -> events)
			.run((context) -> {
				context.getBean(Membership.class).setPayload("key", "value");
				await().untilAsserted(() -> assertThat(events.texts).containsExactly("null->alive", "payload"));
				assertThat(events.threads).containsOnly("the application's own");
			});
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void failureInACustomMulticasterIsLoggedAndDeliveryContinues(CapturedOutput output) {
		RecordingListener events = new RecordingListener();
		this.contextRunner
			.withBean("applicationEventMulticaster", SimpleApplicationEventMulticaster.class,
					SimpleApplicationEventMulticaster::new)
			.withBean(RecordingListener.class, () -> events)
			.withUserConfiguration(FailingLastListenerConfiguration.class)
			.run((context) -> {
				context.getBean(Membership.class).setPayload("key", "value");
				await().untilAsserted(() -> assertThat(events.texts).containsExactly("null->alive", "payload"));
				await().untilAsserted(
						() -> assertThat(output).contains("A listener of membership events failed", "last of all"));
			});
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	@Tag("slow")
	void slowListenerIsNamedInTheLog(CapturedOutput output) {
		CountDownLatch release = new CountDownLatch(1);
		this.contextRunner.withBean(SlowListener.class, () -> new SlowListener(release)).run((context) -> {
			context.getBean(Membership.class).setPayload("key", "value");
			await().untilAsserted(() -> assertThat(output).contains("A listener is slow: listener="
					+ SlowListener.class.getName() + ".take(io.membership.MembershipEvent) elapsed=5s waiting=1"
					+ " event=MemberStatusChangedEvent", "CountDownLatch.await"));
			release.countDown();
		});
	}

	@Test
	void eventsAreDeliveredWithLazyInitialization() {
		this.contextRunner.withInitializer((context) -> {
			context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor());
		}).withBean(RecordingListener.class).run((context) -> {
			assertThat(NodeEngine.of(context.getBean(Membership.class)).state().running()).isTrue();
			await().untilAsserted(
					() -> assertThat(context.getBean(RecordingListener.class).texts).containsExactly("null->alive"));
		});
	}

	@Test
	void publishesToTheParentAsWell() {
		try (AnnotationConfigApplicationContext parent = new AnnotationConfigApplicationContext()) {
			RecordingListener parentEvents = new RecordingListener();
			RecordingListener events = new RecordingListener();
			parent.registerBean(RecordingListener.class, () -> parentEvents);
			parent.register(FailingListenersConfiguration.class);
			parent.refresh();
			this.contextRunner.withParent(parent)
				.withBean("events", RecordingListener.class, () -> events)
				.run((_) -> await().untilAsserted(() -> {
					assertThat(events.texts).containsExactly("null->alive");
					assertThat(parentEvents.texts).containsExactly("null->alive");
				}));
			assertThat(parentEvents.texts).containsExactly("null->alive", "alive->left");
			assertThat(events.texts).containsExactly("null->alive", "alive->left");
		}
	}

	@Test
	@Tag("slow")
	@Timeout(120) // Two cold web servers have taken 33 s to start on a busy machine
	void managementContextDoesNotDuplicateEvents() {
		RecordingListener events = new RecordingListener();
		try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
			.web(WebApplicationType.SERVLET)
			.initializers((target) -> target.getBeanFactory().registerSingleton("events", events))
			.properties(LoopbackCluster.properties("server.port=0", "management.server.port=0",
					"membership.discovery.enabled=false"))
			.run()) {
			assertThat(context.getBean(Application.class).servers).hasValue(2);
			assertThat(context.getBeanFactory().getBeanNamesForType(Membership.class)).hasSize(1);
			context.getBean(Membership.class).setPayload("key", "value");
			await().untilAsserted(() -> assertThat(events.texts).contains("payload"));
		}
		assertThat(events.texts).containsExactly("null->alive", "payload", "alive->left");
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void repeatedFailureOfAListenerIsCountedAndLoggedOnce(CapturedOutput output) {
		Membership node = mock();
		MembershipObserver observer = mock();
		try (GenericApplicationContext context = new GenericApplicationContext()) {
			context.addApplicationListener(ApplicationListener.forPayload((_) -> {
				throw new IllegalStateException("on purpose");
			}));
			context.refresh();
			new MembershipEventPublisher(node, context, observer).start();
			ArgumentCaptor<MembershipListener> listener = ArgumentCaptor.forClass(MembershipListener.class);
			then(node).should().subscribe(listener.capture());
			Member member = new Member(MemberUri.parse("other:1"), MemberStatus.ALIVE, 1, Map.of(), Instant.EPOCH, null,
					null, null);
			Collections.nCopies(2, new MemberStatusChangedEvent(member, null, Evidence.own(Evidence.Cause.RUMOR)))
				.forEach(listener.getValue()::onEvent);
		}
		assertThat(output).containsOnlyOnce("A listener of membership events failed");
		then(observer).should(times(2)).listenerFailed();
	}

	static class RecordingListener {

		private final List<String> texts = new CopyOnWriteArrayList<>();

		private final List<String> threads = new CopyOnWriteArrayList<>();

		private final List<MemberStatusChangedEvent> statuses = new CopyOnWriteArrayList<>();

		private final List<Map<String, Object>> payloads = new CopyOnWriteArrayList<>();

		@EventListener
		@Order(10)
		void on(MembershipEvent event) {
			this.threads.add(Thread.currentThread().getName());
			switch (event) {
				case MemberStatusChangedEvent change -> {
					this.statuses.add(change);
					this.texts.add(change.previous() + "->" + change.status());
				}
				case MemberPayloadChangedEvent change -> {
					this.payloads.add(change.member().payload());
					this.texts.add("payload");
				}
				case MemberIncarnationChangedEvent _ -> this.texts.add("incarnation");
				case MemberRemovedEvent _ -> this.texts.add("removed");
			}
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class FailingListenersConfiguration {

		@EventListener
		@Order(1)
		void fail(MembershipEvent event) {
			throw new IllegalStateException("first of all");
		}

		@Bean
		FailingListener failingListener() {
			return new FailingListener();
		}

	}

	@Order(2)
	static class FailingListener implements ApplicationListener<PayloadApplicationEvent<?>> {

		@Override
		public void onApplicationEvent(PayloadApplicationEvent<?> event) {
			throw new IllegalStateException("plain and simple");
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class FailingLastListenerConfiguration {

		@EventListener
		@Order(20)
		void fail(MembershipEvent event) {
			throw new IllegalStateException("last of all");
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class MulticasterConfiguration {

		@Bean
		ApplicationEventMulticaster applicationEventMulticaster(BeanFactory beanFactory) {
			SimpleApplicationEventMulticaster multicaster = new SimpleApplicationEventMulticaster(beanFactory);
			multicaster.setTaskExecutor((task) -> {
				String name = Thread.currentThread().getName();
				Thread.currentThread().setName("the application's own");
				task.run();
				Thread.currentThread().setName(name);
			});
			return multicaster;
		}

	}

	static class SlowListener {

		private final CountDownLatch release;

		SlowListener(CountDownLatch release) {
			this.release = release;
		}

		@EventListener
		void take(MembershipEvent event) throws InterruptedException {
			this.release.await();
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class LazyConfiguration {

		@Bean
		@Lazy
		LazyListener lazyListener() {
			return new LazyListener();
		}

	}

	static class LazyListener implements ApplicationListener<PayloadApplicationEvent<MemberPayloadChangedEvent>> {

		private final List<MemberPayloadChangedEvent> received = new CopyOnWriteArrayList<>();

		@Override
		public void onApplicationEvent(PayloadApplicationEvent<MemberPayloadChangedEvent> event) {
			this.received.add(event.getPayload());
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

		private final AtomicInteger servers = new AtomicInteger();

		@EventListener
		void on(WebServerInitializedEvent event) {
			this.servers.incrementAndGet();
		}

	}

}
