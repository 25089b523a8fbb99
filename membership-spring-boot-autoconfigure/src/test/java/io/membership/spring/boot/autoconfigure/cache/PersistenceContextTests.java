package io.membership.spring.boot.autoconfigure.cache;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.FakeEventCluster;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.EntityTransaction;
import jakarta.servlet.Filter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.transaction.TransactionAwareCacheManagerProxy;
import org.springframework.context.ApplicationContext;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.support.OpenEntityManagerInViewInterceptor;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.MvcResult;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.test.web.servlet.setup.StandaloneMockMvcBuilder;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.function.ThrowingConsumer;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.ModelAndView;
import org.springframework.web.servlet.handler.WebRequestHandlerInterceptorAdapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.asyncDispatch;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.get;

/**
 * Tests what stays cached of the entities that a JPA persistence context has read before
 * their eviction. Spring's own classes manage the contexts of a simulated provider.
 */
class PersistenceContextTests {

	@RegisterExtension
	private final FakeEventCluster cluster = new FakeEventCluster();

	private final WebApplicationContextRunner runner = new WebApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(MembershipCacheAutoConfiguration.class))
		.withBean(Membership.class, this.cluster::join)
		.withPropertyValues("membership.cache.evict=prices");

	private boolean isOpenInView = true;

	private boolean isTransactionAware;

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void entityThatARequestHasReadDoesNotStay(boolean isSynchronized) {
		run((shop) -> {
			shop.request(() -> {
				shop.readBeforeChange();
				int price = isSynchronized ? shop.prices.get(1, () -> shop.read(1)) : shop.price(1);
				assertThat(price).isZero();
			});
			assertThat(shop.price(1)).isOne();
		});
	}

	@Test
	void entityThatAFailedRequestHasReadDoesNotStay() {
		run((shop) -> {
			assertThatException().isThrownBy(() -> shop.request(() -> {
				shop.readBeforeChange();
				shop.price(1);
				throw new IllegalStateException("The request has failed");
			})).withMessageContaining("The request has failed");
			assertThat(shop.price(1)).isOne();
		});
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void laterTransactionsOfARequestShareOneLoadThatDoesNotStay(boolean isTransactionAware) {
		this.isTransactionAware = isTransactionAware;
		run((shop) -> {
			shop.request(() -> {
				shop.transaction(Propagation.REQUIRED, () -> shop.read(1));
				shop.change();
				for (int row = 0; row < 10; row++) {
					shop.transaction(Propagation.REQUIRED, () -> assertThat(shop.price(1)).isZero());
				}
			});
			assertThat(shop.loads).hasValue(1);
			assertThat(shop.price(1)).isOne();
		});
	}

	@Test
	void callableHasThePersistenceContextOfItsRequest() {
		run((shop) -> {
			MvcResult result = shop.perform(() -> {
				shop.readBeforeChange();
				return (Callable<Integer>) () -> shop.price(1);
			});
			assertThat(result.getAsyncResult()).isEqualTo(0);
			assertThat(shop.price(1)).isOne();
		});
	}

	@Test
	void asynchronousDispatchHasThePersistenceContextOfItsRequest() {
		run((shop) -> {
			MvcResult result = shop.perform(() -> {
				shop.readBeforeChange();
				return (Callable<ModelAndView>) () -> new ModelAndView((_, _, _) -> assertThat(shop.price(1)).isZero());
			});
			shop.mvc.perform(asyncDispatch(result));
			assertThat(shop.loads).hasValue(1);
			assertThat(shop.price(1)).isOne();
		});
	}

	@Test
	void requestKeepsTheKeysThatWereNotEvictedDuringIt() {
		run((shop) -> {
			shop.prices.evict(2);
			shop.request(() -> {
				shop.readBeforeChange();
				IntStream.of(1, 2, 3).forEach(shop::price);
			});
			assertThat(IntStream.of(1, 2, 3).filter(shop::isCached)).containsExactly(2, 3);
		});
	}

	@ParameterizedTest
	@CsvSource({ "true, REQUIRES_NEW", "false, REQUIRED" })
	void transactionWithANewerPersistenceContextKeepsItsValue(boolean isOpenInView, Propagation propagation) {
		this.isOpenInView = isOpenInView;
		run((shop) -> {
			shop.request(() -> {
				shop.readBeforeChange();
				Runnable load = () -> shop.transaction(propagation, () -> assertThat(shop.price(1)).isOne());
				if (isOpenInView) {
					shop.transaction(Propagation.REQUIRED, load);
				}
				else {
					load.run();
				}
			});
			assertThat(shop.isCached(1)).isTrue();
		});
	}

	@Test
	void requestWithoutAPersistenceContextKeepsItsValue() {
		this.isOpenInView = false;
		run((shop) -> {
			shop.request(() -> {
				shop.readBeforeChange();
				assertThat(shop.price(1)).isOne();
			});
			assertThat(shop.isCached(1)).isTrue();
		});
	}

	@Test
	void entityThatARequestHasReadWithSupportsDoesNotStay() {
		this.isOpenInView = false;
		run((shop) -> {
			shop.request(() -> shop.transaction(Propagation.SUPPORTS, () -> {
				shop.readBeforeChange();
				assertThat(shop.price(1)).isZero();
			}));
			assertThat(shop.price(1)).isOne();
		});
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void listenerOfACommitNeedsANewPersistenceContextToFillTheCache(boolean hasNewTransaction) {
		run((shop) -> {
			shop.transaction(Propagation.REQUIRED, () -> {
				shop.readBeforeChange();
				TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
					@Override
					public void afterCompletion(int status) {
						if (hasNewTransaction) {
							shop.transaction(Propagation.REQUIRES_NEW, () -> shop.price(1));
						}
						else {
							shop.price(1);
						}
					}
				});
			});
			assertThat(shop.loads).hasValue(1);
			assertThat(shop.isCached(1)).isEqualTo(hasNewTransaction);
			assertThat(shop.price(1)).isOne();
		});
	}

	@Test
	void transactionThatAListenerRefusesLeavesNoScopeOnItsThread() {
		run((shop) -> {
			TransactionExecutionListener refusal = new TransactionExecutionListener() {
				@Override
				public void beforeBegin(TransactionExecution transaction) {
					throw new IllegalStateException("The lock is lost");
				}
			};
			shop.request(() -> {
				shop.readBeforeChange();
				shop.transaction(Propagation.REQUIRED, () -> {
					shop.transactions.addListener(refusal);
					assertThatException().isThrownBy(() -> shop.transaction(Propagation.REQUIRES_NEW, shop::change))
						.withMessage("The lock is lost");
				});
				assertThat(shop.price(1)).isZero();
			});
			assertThat(shop.price(1)).isOne();
		});
	}

	@Test
	void applicationWithoutJpaGetsNoFilter() {
		this.runner.withClassLoader(new FilteredClassLoader(EntityManager.class))
			.run((context) -> assertThat(context).doesNotHaveBean(Filter.class));
	}

	private void run(ThrowingConsumer<Shop> test) {
		Map<Integer, Integer> rows = new ConcurrentHashMap<>();
		EntityManagerFactory factory = mock();
		given(factory.createEntityManager()).willAnswer((_) -> entityManagerOf(rows));
		CacheManager caches = new ConcurrentMapCacheManager();
		this.runner
			.withBean(CacheManager.class,
					() -> this.isTransactionAware ? new TransactionAwareCacheManagerProxy(caches) : caches)
			.withBean(JpaTransactionManager.class, () -> new JpaTransactionManager(factory))
			.run((context) -> test.acceptWithException(new Shop(context, factory, rows, this.isOpenInView)));
	}

	/** Like a real provider, it reads each row only once. */
	private static EntityManager entityManagerOf(Map<Integer, Integer> rows) {
		Map<Integer, Integer> read = new HashMap<>();
		EntityManager entities = mock();
		EntityTransaction transaction = mock();
		given(entities.getTransaction()).willReturn(transaction);
		given(entities.find(eq(Integer.class), any()))
			.willAnswer((call) -> read.computeIfAbsent(call.getArgument(1), (id) -> rows.getOrDefault(id, 0)));
		return entities;
	}

	/** An application whose prices are 0 until they change. */
	private static final class Shop {

		private final AtomicInteger loads = new AtomicInteger();

		private final Controller controller = new Controller();

		private final Map<Integer, Integer> rows;

		private final Cache prices;

		private final EntityManager entities;

		private final JpaTransactionManager transactions;

		private final MockMvc mvc;

		Shop(ApplicationContext context, EntityManagerFactory factory, Map<Integer, Integer> rows,
				boolean isOpenInView) {
			this.rows = rows;
			this.prices = context.getBean(CacheManager.class).getCache("prices");
			this.entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
			this.transactions = context.getBean(JpaTransactionManager.class);
			StandaloneMockMvcBuilder builder = MockMvcBuilders.standaloneSetup(this.controller);
			context.getBeansOfType(Filter.class).values().forEach(builder::addFilters);
			if (isOpenInView) {
				OpenEntityManagerInViewInterceptor interceptor = new OpenEntityManagerInViewInterceptor();
				interceptor.setEntityManagerFactory(factory);
				builder.addInterceptors(new WebRequestHandlerInterceptorAdapter(interceptor));
			}
			this.mvc = builder.build();
		}

		int read(int id) {
			return this.entities.find(Integer.class, id);
		}

		int price(int id) {
			Integer price = this.prices.get(id, Integer.class);
			if (price == null) {
				this.loads.incrementAndGet();
				price = read(id);
				this.prices.put(id, price);
			}
			return price;
		}

		boolean isCached(int id) {
			return ((Map<?, ?>) this.prices.getNativeCache()).containsKey(id);
		}

		void change() {
			this.rows.put(1, 1);
			CompletableFuture.runAsync(() -> this.prices.evict(1)).join();
		}

		void readBeforeChange() {
			read(1);
			change();
		}

		void transaction(Propagation propagation, Runnable work) {
			new TransactionTemplate(this.transactions, new DefaultTransactionDefinition(propagation.value()))
				.executeWithoutResult((_) -> work.run());
		}

		void request(Runnable handler) throws Exception {
			perform(() -> {
				handler.run();
				return "";
			});
		}

		MvcResult perform(Supplier<Object> handler) throws Exception {
			this.controller.handler = handler;
			return this.mvc.perform(get("/")).andReturn();
		}

	}

	@RestController
	static final class Controller {

		private Supplier<Object> handler = () -> "";

		@GetMapping("/")
		Object handle() {
			return this.handler.get();
		}

	}

}
