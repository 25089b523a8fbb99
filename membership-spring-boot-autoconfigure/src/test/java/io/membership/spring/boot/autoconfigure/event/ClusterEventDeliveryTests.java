package io.membership.spring.boot.autoconfigure.event;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

import io.membership.EventRejectedException;
import io.membership.InvalidPayloadException;
import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.LoopbackCluster;
import io.membership.spring.boot.autoconfigure.node.MembershipAutoConfiguration;
import io.membership.spring.boot.autoconfigure.node.PayloadMapperAutoConfiguration;
import io.membership.spring.boot.event.ClusterEvent;
import io.membership.spring.boot.event.RemoteEvent;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.mock;

/** Tests the delivery of cluster events between two applications with real nodes. */
class ClusterEventDeliveryTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private static final String LARGE = "x".repeat(64_000);

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(JacksonAutoConfiguration.class, MembershipAutoConfiguration.class,
				PayloadMapperAutoConfiguration.class, MembershipClusterEventAutoConfiguration.class,
				DataSourceAutoConfiguration.class, DataSourceTransactionManagerAutoConfiguration.class))
		.withBean(Listener.class)
		.withPropertyValues(LoopbackCluster.properties("membership.suspect-timeout=30s"));

	@Test
	void allEventsOfATransactionArriveInOrderAlthoughTheListenerIsBehind() {
		run((publisher, listener) -> {
			listener.mayContinue = new CountDownLatch(1);
			transaction(publisher).executeWithoutResult((_) -> publish(publisher, 2000, "x".repeat(5000)));
			await().atMost(TIMEOUT).until(listener.hasBegun::get);
			listener.mayContinue.countDown();
			awaitNumbers(listener, 2000);
		});
	}

	@Test
	void transactionBeyondTheBacklogFailsBeforeItsCommitAndGivesItsRoomBack() {
		run((publisher, listener) -> {
			AtomicBoolean isCommitted = new AtomicBoolean();
			assertThatExceptionOfType(EventRejectedException.class)
				.isThrownBy(() -> transaction(publisher).executeWithoutResult((_) -> {
					TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

						@Override
						public void afterCommit() {
							isCommitted.set(true);
						}

					});
					publish(publisher, 600, LARGE);
				}));
			assertThat(isCommitted).isFalse();
			publish(publisher, 2, LARGE);
			awaitNumbers(listener, 2);
		});
	}

	@Test
	void eventOfAStoppedContextIsCheckedAtOnceAndSentAfterTheRestart() {
		run((publisher, listener) -> {
			publisher.stop();
			publish(publisher, 1, "");
			assertThatExceptionOfType(InvalidPayloadException.class)
				.isThrownBy(() -> publish(publisher, 1, LARGE + LARGE));
			publisher.start();
			awaitNumbers(listener, 1);
		});
	}

	@Test
	void eventOfAStoppedContextWaitsAlthoughTheApplicationWrapsItsNode() {
		run(this.runner.withBean(NodeWrapper.class), (publisher, listener) -> {
			publisher.stop();
			publish(publisher, 2, "");
			publisher.start();
			awaitNumbers(listener, 2);
		});
	}

	private void run(BiConsumer<ConfigurableApplicationContext, Listener> test) {
		run(this.runner, test);
	}

	private void run(ApplicationContextRunner publishing, BiConsumer<ConfigurableApplicationContext, Listener> test) {
		this.runner.run((receiver) -> publishing.withPropertyValues("membership.seeds=" + node(receiver).myself().uri())
			.run((publisher) -> {
				await().atMost(TIMEOUT)
					.until(() -> node(publisher).members().size() == 2 && node(receiver).members().size() == 2);
				test.accept(publisher.getSourceApplicationContext(), receiver.getBean(Listener.class));
			}));
	}

	private static Membership node(ApplicationContext context) {
		return context.getBean(Membership.class);
	}

	private static TransactionTemplate transaction(ApplicationContext context) {
		return new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
	}

	private static void publish(ApplicationContext context, int count, String text) {
		IntStream.range(0, count).forEach((number) -> context.publishEvent(new RowImported(number, text)));
	}

	private static void awaitNumbers(Listener listener, int count) {
		await().atMost(TIMEOUT).until(() -> listener.numbers.size() >= count);
		assertThat(listener.numbers).containsExactlyElementsOf(IntStream.range(0, count).boxed().toList());
	}

	@ClusterEvent("row-imported")
	record RowImported(int number, String text) {
	}

	static final class NodeWrapper implements BeanPostProcessor {

		@Override
		public Object postProcessAfterInitialization(Object bean, String name) {
			return (bean instanceof Membership) ? mock(Membership.class, delegatesTo(bean)) : bean;
		}

	}

	static final class Listener {

		final Queue<Integer> numbers = new ConcurrentLinkedQueue<>();

		final AtomicBoolean hasBegun = new AtomicBoolean();

		volatile CountDownLatch mayContinue = new CountDownLatch(0);

		@EventListener
		void on(RemoteEvent<RowImported> event) throws InterruptedException {
			this.hasBegun.set(true);
			this.mayContinue.await();
			this.numbers.add(event.getPayload().number());
		}

	}

}
