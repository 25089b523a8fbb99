package io.membership.spring.boot.test.event;

import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import javax.sql.DataSource;

import io.membership.EventRejectedException;
import io.membership.InvalidPayloadException;
import io.membership.Membership;
import io.membership.PublishedEvent;
import io.membership.delivery.EventBacklog;
import io.membership.node.NodeEngine;
import io.membership.spring.boot.autoconfigure.event.MembershipClusterEventAutoConfiguration;
import io.membership.spring.boot.autoconfigure.node.PayloadMapperAutoConfiguration;
import io.membership.spring.boot.event.ClusterEvent;
import io.membership.spring.boot.event.RemoteEvent;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.event.TransactionalEventListenerFactory;
import org.springframework.transaction.reactive.TransactionalEventPublisher;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.BDDMockito.willThrow;
import static org.mockito.Mockito.mock;

/** Tests which listeners receive a cluster event, and when. */
@ExtendWith(OutputCaptureExtension.class)
class EventDeliveryTests {

	private static final DataSource DATABASE = new DriverManagerDataSource("jdbc:h2:mem:");

	@AutoClose
	private final SimulatedCluster cluster = new SimulatedCluster();

	private final ApplicationContextRunner contextRunner = this.cluster.runner()
		.withBean(Listener.class)
		.withPropertyValues("spring.application.name=shop");

	@Test
	void everyInstanceReceivesTheEventOnce() {
		PricesChanged event = new PricesChanged("EUR", LocalDate.of(2026, 1, 2), List.of(1L, 1L << 60));
		this.contextRunner.run((context) -> this.contextRunner.run((other) -> {
			context.publishEvent(event);
			this.cluster.deliver();
			assertThat(received(context)).containsExactly(event);
			assertThat(received(other)).containsExactly(event);
			assertThat(other.getBean(Listener.class).origins).containsExactly("app1:3301");
			assertThat(context.getBean(Listener.class).origins).isEmpty();
			assertThat(this.cluster.events()).extracting(PublishedEvent::name).containsExactly("prices-changed");
		}));
	}

	@Test
	void onlyTheTargetServiceReceivesAnAddressedEvent() {
		this.contextRunner.run(
				(context) -> this.contextRunner.withPropertyValues("spring.application.name=Billing").run((billing) -> {
					context.publishEvent(new InvoicesDue());
					context.publishEvent(new StockCounted(1));
					context.publishEvent(new StockCounted(2));
					this.cluster.deliver();
					billing.publishEvent(new StockCounted(3));
					this.cluster.deliver();
					assertThat(received(billing)).containsExactlyInAnyOrder(new StockCounted(3), new InvoicesDue());
					assertThat(received(context)).containsExactly(new InvoicesDue(), new StockCounted(1),
							new StockCounted(2));
					assertThat(this.cluster.events()).extracting(PublishedEvent::name)
						.containsExactly("billing/invoices-due", "shop/stock-counted", "shop/stock-counted",
								"Billing/stock-counted");
				}));
	}

	@Test
	void eventIsSentAfterTheCommit() {
		this.contextRunner.run((context) -> {
			transaction().executeWithoutResult((_) -> {
				context.publishEvent(new StockCounted(1));
				assertThat(received(context)).containsExactly(new StockCounted(1));
				assertThat(this.cluster.events()).isEmpty();
			});
			assertThat(this.cluster.events()).hasSize(1);
		});
	}

	/**
	 * Remote events arrive outside a transaction, so Spring skips transactional listeners
	 * by default.
	 */
	@Test
	void transactionalListenersReceiveRemoteEventsOnlyWithFallbackExecution() {
		ApplicationContextRunner runner = this.contextRunner.withBean(TransactionalEventListenerFactory.class)
			.withBean(TransactionalListeners.class);
		runner.run((context) -> runner.run((other) -> {
			transaction().executeWithoutResult((_) -> {
				context.publishEvent(new StockCounted(1));
				assertThat(context.getBean(TransactionalListeners.class).calls).isEmpty();
			});
			assertThat(context.getBean(TransactionalListeners.class).calls).containsExactlyInAnyOrder("default",
					"fallback");
			this.cluster.deliver();
			assertThat(received(other)).isNotEmpty();
			assertThat(other.getBean(TransactionalListeners.class).calls).containsExactly("fallback");
		}));
	}

	@Test
	void eventIsNotSentAfterARollback() {
		this.contextRunner.run((context) -> {
			transaction().executeWithoutResult((status) -> {
				context.publishEvent(new StockCounted(1));
				status.setRollbackOnly();
			});
			assertThat(this.cluster.events()).isEmpty();
		});
	}

	@Test
	void eventOfAReactiveTransactionIsSentOnlyAfterItsCommit() {
		this.contextRunner.run((context) -> {
			TransactionalEventPublisher publisher = new TransactionalEventPublisher(context);
			TransactionalOperator operator = TransactionalOperator.create(new EmptyReactiveTransactionManager());
			operator.execute(
					(status) -> publisher.publishEvent(new InvoicesDue()).doOnSuccess((_) -> status.setRollbackOnly()))
				.blockLast();
			operator
				.execute((_) -> publisher.publishEvent(new StockCounted(1))
					.doOnSuccess((_) -> assertThat(this.cluster.events()).isEmpty()))
				.blockLast();
			assertThat(this.cluster.events()).extracting(PublishedEvent::name).containsExactly("shop/stock-counted");
		});
	}

	@Test
	void oversizedEventIsRejectedWhenItIsPublished() {
		PricesChanged large = new PricesChanged("x".repeat(65_000), null, List.of());
		this.contextRunner.run((context) -> {
			assertThatExceptionOfType(InvalidPayloadException.class).isThrownBy(() -> context.publishEvent(large));
			transaction().executeWithoutResult((_) -> assertThatExceptionOfType(InvalidPayloadException.class)
				.isThrownBy(() -> context.publishEvent(large))
				.withMessageContainingAll("prices-changed", "65000"));
			assertThat(received(context)).isEmpty();
		});
	}

	@Test
	void fullBacklogRejectsTheEvent() {
		this.contextRunner.run((context) -> {
			fillBacklog(context);
			assertThatExceptionOfType(EventRejectedException.class)
				.isThrownBy(() -> context.publishEvent(new StockCounted(1)));
			transaction().executeWithoutResult((_) -> assertThatExceptionOfType(EventRejectedException.class)
				.isThrownBy(() -> context.publishEvent(new StockCounted(2))));
			assertThat(received(context)).isEmpty();
		});
	}

	/** An application's wrapper must see each event, so no room is reserved for it. */
	@Test
	void rejectionAfterTheCommitIsOnlyLogged(CapturedOutput output) {
		this.contextRunner.withBean(NodeWrapper.class).run((context) -> {
			fillBacklog(context);
			transaction().executeWithoutResult((_) -> context.publishEvent(new StockCounted(2)));
			assertThat(received(context)).containsExactly(new StockCounted(2));
			assertThat(output).contains("after its transaction committed: shop/stock-counted");
		});
	}

	@Test
	void failureAfterTheCommitDoesNotAffectTheNextEvent() {
		this.contextRunner.withBean(NodeWrapper.class).run((context) -> {
			willThrow(new IllegalStateException("on purpose")).given(context.getBean(Membership.class))
				.publish(eq("billing/invoices-due"), any());
			transaction().executeWithoutResult((_) -> {
				context.publishEvent(new InvoicesDue());
				context.publishEvent(new StockCounted(1));
			});
			assertThat(this.cluster.events()).extracting(PublishedEvent::name).containsExactly("shop/stock-counted");
		});
	}

	@Test
	void rejectedEventReachesNoLocalListenerThatIsEarlyAndAsynchronous() {
		try (AnnotationConfigApplicationContext root = new AnnotationConfigApplicationContext(EarlyListener.class)) {
			this.contextRunner.withParent(root).withUserConfiguration(EarlyListener.class).run((context) -> {
				fillBacklog(context);
				for (ApplicationContext publisher : List.of(context, root)) {
					EarlyListener listener = publisher.getBean(EarlyListener.class);
					assertThatExceptionOfType(EventRejectedException.class)
						.isThrownBy(() -> publisher.publishEvent(new StockCounted(1)));
					listener.tasks.forEach(Runnable::run);
					assertThat(listener.events).isEmpty();
				}
			});
		}
	}

	@Test
	void parentContextSendsTheEventsOfItsChild() {
		this.contextRunner.run((parent) -> new ApplicationContextRunner().withParent(parent)
			.withConfiguration(AutoConfigurations.of(PayloadMapperAutoConfiguration.class,
					MembershipClusterEventAutoConfiguration.class))
			.run((child) -> {
				child.publishEvent(new StockCounted(1));
				assertThat(this.cluster.events()).hasSize(1);
				assertThat(received(parent)).hasSize(1);
			}));
	}

	@Test
	void everyContextInTheHierarchySendsAndReceivesOnce() {
		try (AnnotationConfigApplicationContext root = new AnnotationConfigApplicationContext(Listener.class)) {
			this.contextRunner.withParent(root)
				.run((context) -> new ApplicationContextRunner().withParent(context)
					.withConfiguration(AutoConfigurations.of(MembershipClusterEventAutoConfiguration.class))
					.withBean(Listener.class)
					.run((child) -> {
						List<ApplicationContext> tree = List.of(root, context, child);
						this.cluster.seed().publish("stock-counted", Map.of("count", 1));
						this.cluster.deliver();
						assertThat(tree)
							.allSatisfy((one) -> assertThat(received(one)).containsExactly(new StockCounted(1)));
						this.cluster.events().clear();
						tree.forEach((one) -> one.publishEvent(new StockCounted(2)));
						assertThat(this.cluster.events()).hasSize(3);
					}));
		}
	}

	@Test
	void eventThatIsDroppedAfterAFailedCommitIsLogged(CapturedOutput output) {
		this.contextRunner.run((context) -> {
			TransactionSystemException failure = new TransactionSystemException("lost");
			TransactionTemplate failing = new TransactionTemplate(new DataSourceTransactionManager(DATABASE) {
				@Override
				protected void doCommit(DefaultTransactionStatus status) {
					throw failure;
				}
			});
			assertThatException()
				.isThrownBy(() -> failing.executeWithoutResult((_) -> context.publishEvent(new StockCounted(1))))
				.isSameAs(failure);
			assertThat(this.cluster.events()).isEmpty();
			assertThat(output).contains("other instances are unaware of those changes. event=shop/stock-counted");
		});
	}

	/** Takes all room, as the open transactions of other threads would. */
	private static void fillBacklog(ApplicationContext context) {
		EventBacklog backlog = NodeEngine.of(context.getBean(Membership.class)).eventBacklog();
		for (String text : List.of("x".repeat(60_000), "")) {
			assertThatExceptionOfType(EventRejectedException.class)
				.isThrownBy(() -> IntStream.range(0, 1000).forEach((_) -> backlog.reserve("other", text, 0)));
		}
	}

	private static List<Object> received(ApplicationContext context) {
		return context.getBean(Listener.class).events;
	}

	private static TransactionTemplate transaction() {
		return new TransactionTemplate(new DataSourceTransactionManager(DATABASE));
	}

	@ClusterEvent("prices-changed")
	record PricesChanged(String currency, LocalDate since, List<Long> ids) {

	}

	@ClusterEvent(value = "stock-counted", service = "${spring.application.name}")
	record StockCounted(int count) {

	}

	@ClusterEvent(value = "invoices-due", service = "billing")
	record InvoicesDue() {

	}

	/** A listener with an early order, in a context that calls listeners later. */
	static class EarlyListener {

		private final List<Runnable> tasks = new CopyOnWriteArrayList<>();

		private final List<Object> events = new CopyOnWriteArrayList<>();

		@Bean
		SimpleApplicationEventMulticaster applicationEventMulticaster() {
			SimpleApplicationEventMulticaster multicaster = new SimpleApplicationEventMulticaster();
			multicaster.setTaskExecutor(this.tasks::add);
			return multicaster;
		}

		@EventListener
		@Order(Ordered.HIGHEST_PRECEDENCE + 1)
		void on(StockCounted event) {
			this.events.add(event);
		}

	}

	static class Listener {

		private final List<Object> events = new CopyOnWriteArrayList<>();

		private final List<String> origins = new CopyOnWriteArrayList<>();

		@EventListener({ PricesChanged.class, StockCounted.class, InvoicesDue.class })
		void on(Object event) {
			this.events.add(event);
		}

		@EventListener
		void on(RemoteEvent<PricesChanged> event) {
			this.origins.add(event.getOrigin().toString());
		}

	}

	static class TransactionalListeners {

		private final List<String> calls = new CopyOnWriteArrayList<>();

		@TransactionalEventListener
		void on(StockCounted event) {
			this.calls.add("default");
		}

		@TransactionalEventListener(fallbackExecution = true)
		void always(StockCounted event) {
			this.calls.add("fallback");
		}

	}

	static final class NodeWrapper implements BeanPostProcessor {

		@Override
		public Object postProcessAfterInitialization(Object bean, String name) {
			return (bean instanceof Membership) ? mock(Membership.class, delegatesTo(bean)) : bean;
		}

	}

}
