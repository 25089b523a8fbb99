package io.membership.spring.boot.autoconfigure.cache.internal.local;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.membership.spring.boot.autoconfigure.internal.trace.ClusterEventTracing;
import jakarta.persistence.EntityManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.batch.infrastructure.support.transaction.ResourcelessTransactionManager;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cache.Cache;
import org.springframework.cache.caffeine.CaffeineCache;
import org.springframework.cache.concurrent.ConcurrentMapCache;
import org.springframework.cache.interceptor.CachePutOperation;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.cache.transaction.TransactionAwareCacheDecorator;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/** Tests what stays cached of the values that a transaction loads after an eviction. */
class SnapshotLoadsTests {

	private final List<String> sent = new ArrayList<>();

	private final CacheDecoratorFactory decoratorFactory = decoratorFactory();

	private final ConcurrentMapCache target = new ConcurrentMapCache("prices");

	private final EvictionBroadcastingCache prices = this.decoratorFactory.decorate("manager", this.target);

	private final Database database = new Database();

	private final DataSourceTransactionManager transactions = managerOf(this.database);

	private int loads;

	@ParameterizedTest
	@EnumSource
	void valueIsRemovedWithoutABroadcastWhenItsTransactionEnds(Read read) {
		run(() -> {
			receiveEviction(1);
			read.load(this.prices, 1);
			read.load(this.prices, 2);
			assertThat(cachedKeys()).containsOnly(1, 2);
		});
		assertThat(cachedKeys()).containsOnly(2);
		assertThat(this.sent).isEmpty();
	}

	@Test
	void valueOfAFutureIsRemoved() {
		CaffeineCache async = new CaffeineCache("prices", Caffeine.newBuilder().buildAsync(), true);
		run(() -> {
			receiveEviction(1);
			Cache cache = this.decoratorFactory.decorate("manager", async);
			assertThat(cache.retrieve(1, () -> CompletableFuture.completedFuture("old"))).isCompletedWithValue("old");
		});
		assertThat(async.getNativeCache().asMap()).isEmpty();
	}

	@Test
	void valueOfACacheLoaderIsRemoved() {
		CaffeineCache loading = new CaffeineCache("prices", Caffeine.newBuilder().build((_) -> "old"));
		run(() -> {
			receiveEviction(1);
			assertThat(this.decoratorFactory.decorate("manager", loading).get(1, String.class)).isEqualTo("old");
		});
		assertThat(loading.getNativeCache().asMap()).isEmpty();
	}

	@Test
	void loadThatReplacesTheValueOfAnotherReaderIsRemoved() {
		run(() -> {
			receiveEviction(1);
			assertThat(this.prices.get(1)).isNull();
			this.target.put(1, "new");
			this.prices.put(1, "old");
		});
		assertThat(cachedKeys()).isEmpty();
	}

	@Test
	void valueIsRemovedAfterARollback() {
		TransactionStatus transaction = this.transactions.getTransaction(null);
		loadAfterEviction();
		this.transactions.rollback(transaction);
		assertThat(cachedKeys()).isEmpty();
	}

	@Test
	void listenerDoesNotReadTheValue() {
		List<Object> seen = new ArrayList<>();
		run(() -> {
			TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
				@Override
				public void afterCompletion(int status) {
					seen.addAll(cachedKeys());
				}
			});
			loadAfterEviction();
		});
		assertThat(seen).isEmpty();
	}

	@ParameterizedTest
	@CsvSource({ "READ_COMMITTED, true", "REPEATABLE_READ, false" })
	void transactionAwareCacheStoresTheValueOnlyWithoutASnapshot(Isolation level, boolean isStored) {
		this.database.level = level;
		run(() -> {
			receiveEviction(1);
			Read.CACHEABLE.load(transactionAware(), 1);
		});
		assertThat(cachedKeys().contains(1)).isEqualTo(isStored);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void writtenValueStays(boolean isTransactionAware) {
		run(() -> {
			receiveEviction(1);
			(isTransactionAware ? transactionAware() : this.prices)
				.forOperation(new CachePutOperation(new CachePutOperation.Builder()))
				.put(1, "new");
		});
		assertThat(cachedKeys()).containsOnly(1);
	}

	@Test
	void evictionBeforeTheTransactionDoesNotCount() {
		receiveEviction(1);
		run(() -> load(1));
		assertThat(cachedKeys()).containsOnly(1);
		assertThat(this.database.questions).isZero();
	}

	@Test
	void evictionThatWasIgnoredBeforeTheCacheExistedCounts() {
		ConcurrentMapCache created = new ConcurrentMapCache("offers");
		run(() -> {
			assertThat(this.decoratorFactory.states().ignore("offers")).isTrue();
			Read.CACHEABLE.load(this.decoratorFactory.decorate("manager", created), 1);
		});
		assertThat(created.getNativeCache()).isEmpty();
	}

	@Test
	void evictionByAnInnerTransactionCounts() {
		run(() -> {
			run(this.transactions, Propagation.REQUIRES_NEW, () -> this.prices.evict(1));
			load(1);
		});
		assertThat(cachedKeys()).isEmpty();
	}

	@ParameterizedTest
	@CsvSource({ "REQUIRES_NEW, true", "NOT_SUPPORTED, true", "NESTED, false" })
	void loadHasTheSnapshotOfItsOwnTransaction(Propagation propagation, boolean isKept) {
		run(() -> {
			receiveEviction(1);
			run(this.transactions, propagation, () -> load(1));
		});
		assertThat(cachedKeys().contains(1)).isEqualTo(isKept);
	}

	@Test
	void transactionOfAnotherManagerDoesNotHideTheSnapshot() {
		Database other = new Database();
		other.level = Isolation.READ_COMMITTED;
		run(() -> {
			receiveEviction(1);
			run(managerOf(other), Propagation.REQUIRED, () -> load(1));
		});
		assertThat(cachedKeys()).isEmpty();
	}

	@Test
	void levelThatAnotherManagersTransactionDeclaresDoesNotHideTheSnapshot() {
		Database other = new Database();
		other.level = Isolation.READ_COMMITTED;
		TransactionTemplate inner = new TransactionTemplate(managerOf(other));
		inner.setIsolationLevel(Isolation.READ_COMMITTED.value());
		run(() -> inner.executeWithoutResult((_) -> loadAfterEviction()));
		assertThat(cachedKeys()).isEmpty();
	}

	@Test
	void isolationIsReadBeforeTheCommitCanReleaseTheConnection() {
		run(() -> {
			loadAfterEviction();
			TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
				@Override
				public void afterCommit() {
					assertThat(SnapshotLoadsTests.this.database.questions).isOne();
				}
			});
		});
	}

	@Test
	void transactionWhoseEndWasNotReportedDoesNotCount() {
		assertThatExceptionOfType(TransactionSystemException.class)
			.isThrownBy(() -> run(managerOf(this.database), Propagation.REQUIRED,
					() -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
						@Override
						public void beforeCommit(boolean readOnly) {
							throw new TransactionSystemException("The callback has failed");
						}
					})));
		receiveEviction(1);
		run(() -> load(1));
		assertThat(cachedKeys()).containsOnly(1);
	}

	@Test
	void removalDoesNotOutdateTheLoadsOfOverlappingTransactions() {
		long version = this.prices.loads().version();
		run(this::loadAfterEviction);
		assertThat(this.prices.loads().version()).isEqualTo(version + 1);
	}

	@Test
	void batchLoadsEachKeyOnceAndAsksForTheIsolationOnlyAtItsEnd() {
		run(() -> {
			receiveEviction(null);
			load(0);
			int callbacks = TransactionSynchronizationManager.getSynchronizations().size();
			IntStream.range(0, 100).forEach((row) -> load(row % 10));
			assertThat(TransactionSynchronizationManager.getSynchronizations()).hasSize(callbacks);
			assertThat(this.database.questions).isZero();
		});
		assertThat(this.loads).isEqualTo(10);
		assertThat(this.database.questions).isOne();
		assertThat(cachedKeys()).isEmpty();
	}

	@ParameterizedTest
	@CsvSource({ "0, 1", "1, 0" })
	void keyBeyondTheLimitClearsTheCache(int excess, int remaining) {
		run(() -> {
			receiveEviction(null);
			this.target.put("other", "new");
			IntStream.range(0, SnapshotLoads.MAX_KEYS + excess).forEach(this::load);
		});
		assertThat(cachedKeys()).hasSize(remaining);
		assertThat(this.sent).isEmpty();
	}

	@ParameterizedTest
	@CsvSource({ "READ_COMMITTED, DEFAULT, true", "READ_COMMITTED, REPEATABLE_READ, false",
			"READ_COMMITTED, SERIALIZABLE, false", "REPEATABLE_READ, READ_COMMITTED, true" })
	void valueStaysOnlyBelowRepeatableRead(Isolation level, Isolation declared, boolean isKept) {
		this.database.level = level;
		TransactionTemplate template = new TransactionTemplate(this.transactions);
		template.setIsolationLevel(declared.value());
		template.executeWithoutResult((_) -> loadAfterEviction());
		assertThat(cachedKeys().contains(1)).isEqualTo(isKept);
	}

	@Test
	void routingDataSourceCanLeadToAnotherIsolation() {
		this.database.level = Isolation.READ_COMMITTED;
		run(this::loadAfterEviction);
		this.database.level = Isolation.REPEATABLE_READ;
		run(this::loadAfterEviction);
		assertThat(cachedKeys()).isEmpty();
	}

	@Test
	void unreadableIsolationCountsAsASnapshot() {
		this.database.level = Isolation.DEFAULT;
		run(this::loadAfterEviction);
		assertThat(cachedKeys()).isEmpty();
	}

	@Test
	void transactionWithoutAJdbcConnectionCountsAsASnapshot() {
		ResourcelessTransactionManager manager = new ResourcelessTransactionManager();
		manager.addListener(new SnapshotListener());
		new TransactionTemplate(manager).executeWithoutResult((_) -> loadAfterEviction());
		assertThat(cachedKeys()).isEmpty();
	}

	@Test
	void lazyTransactionTakesNoConnection() {
		LazyConnectionDataSourceProxy lazy = new LazyConnectionDataSourceProxy(this.database);
		lazy.setDefaultAutoCommit(true);
		lazy.setDefaultTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
		run(managerOf(lazy), Propagation.REQUIRED, this::loadAfterEviction);
		assertThat(this.database.connections).isZero();
		assertThat(cachedKeys()).containsOnly(1);
	}

	/** A lazy Hibernate session would take a connection to tell its level. */
	@ParameterizedTest
	@EnumSource(names = { "DEFAULT", "READ_COMMITTED" })
	void persistenceContextIsASnapshotWhoseLevelIsNotRead(Isolation declared) {
		this.database.level = Isolation.READ_COMMITTED;
		TransactionTemplate template = new TransactionTemplate(this.transactions);
		template.setIsolationLevel(declared.value());
		TransactionSynchronizationManager.bindResource(this, new EntityManagerHolder(mock(EntityManager.class)));
		try {
			template.executeWithoutResult((_) -> {
				this.database.questions = 0;
				loadAfterEviction();
			});
			assertThat(cachedKeys()).isEmpty();
			assertThat(this.database.questions).isZero();
		}
		finally {
			TransactionSynchronizationManager.unbindResource(this);
		}
	}

	/** Spring binds such a holder for a stateless session. */
	@Test
	void holderWithoutAnEntityManagerIsIgnored() {
		this.database.level = Isolation.READ_COMMITTED;
		TransactionSynchronizationManager.bindResource(this, new EntityManagerHolder(null));
		try {
			run(() -> {
				receiveEviction(1);
				Read.CACHEABLE.load(transactionAware(), 1);
			});
			assertThat(cachedKeys()).containsOnly(1);
		}
		finally {
			TransactionSynchronizationManager.unbindResource(this);
		}
	}

	private void loadAfterEviction() {
		receiveEviction(1);
		load(1);
	}

	private void load(int key) {
		Cache cache = this.prices.forOperation(new CacheableOperation(new CacheableOperation.Builder()));
		if (cache.get(key) == null) {
			this.loads++;
			cache.put(key, "old");
		}
	}

	private void receiveEviction(@Nullable Integer key) {
		this.prices.loads().onEviction(key, true);
		if (key != null) {
			this.target.evict(key);
		}
	}

	private List<Object> cachedKeys() {
		return List.copyOf(this.target.getNativeCache().keySet());
	}

	private EvictionBroadcastingCache transactionAware() {
		return this.decoratorFactory.decorate("manager", new TransactionAwareCacheDecorator(this.target));
	}

	private void run(Runnable work) {
		run(this.transactions, Propagation.REQUIRED, work);
	}

	private static void run(DataSourceTransactionManager manager, Propagation propagation, Runnable work) {
		new TransactionTemplate(manager, new DefaultTransactionDefinition(propagation.value()))
			.executeWithoutResult((_) -> work.run());
	}

	private static DataSourceTransactionManager managerOf(DataSource dataSource) {
		DataSourceTransactionManager manager = new DataSourceTransactionManager(dataSource);
		manager.addListener(new SnapshotListener());
		return manager;
	}

	private CacheDecoratorFactory decoratorFactory() {
		StaticListableBeanFactory beans = new StaticListableBeanFactory();
		CacheMeters meters = new CacheMeters(beans);
		CacheDecoratorFactory started = TestDecorators.create((cache, key) -> this.sent.add(cache + "/" + key),
				new RemovalExecutor((_) -> Runnable::run, new ClusterEventTracing(beans), meters),
				new RecentEvictions(() -> 0), meters, new GenericApplicationContext());
		started.warmUp().onApplicationEvent(new AvailabilityChangeEvent<>(this, ReadinessState.ACCEPTING_TRAFFIC));
		// A closed executor works on the calling thread
		started.removalExecutor().close();
		return started;
	}

	enum Read {

		CACHEABLE, GET_AND_PUT, PUT_IF_ABSENT, SYNC;

		void load(EvictionBroadcastingCache cache, int key) {
			switch (this) {
				case CACHEABLE ->
					GET_AND_PUT.load(cache.forOperation(new CacheableOperation(new CacheableOperation.Builder())), key);
				case GET_AND_PUT -> {
					assertThat(cache.get(key)).isNull();
					cache.put(key, "old");
				}
				case PUT_IF_ABSENT -> {
					assertThat(cache.get(key)).isNull();
					assertThat(cache.putIfAbsent(key, "old")).isNull();
				}
				case SYNC -> assertThat(cache.get(key, () -> "old")).isEqualTo("old");
			}
		}

	}

	/** Its connections report a chosen level, and fail for {@code DEFAULT}. */
	private static final class Database extends AbstractDataSource {

		private Isolation level = Isolation.REPEATABLE_READ;

		private int connections;

		private int questions;

		@Override
		public Connection getConnection() throws SQLException {
			this.connections++;
			Connection connection = mock(Connection.class,
					delegatesTo(new DriverManagerDataSource("jdbc:h2:mem:").getConnection()));
			given(connection.getTransactionIsolation()).willAnswer((_) -> {
				this.questions++;
				if (this.level == Isolation.DEFAULT) {
					throw new SQLException("The connection is broken");
				}
				return this.level.value();
			});
			return connection;
		}

		@Override
		public Connection getConnection(String username, String password) throws SQLException {
			return getConnection();
		}

	}

}
