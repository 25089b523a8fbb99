package io.membership.spring.boot.autoconfigure.cache;

import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.FakeEventCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.transaction.reactive.TransactionalOperator;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the warnings about evictions that have another effect than the application
 * expects.
 */
@ExtendWith(OutputCaptureExtension.class)
class CacheEvictionWarningTests {

	private final FakeEventCluster cluster = new FakeEventCluster();

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(MembershipCacheAutoConfiguration.class))
		.withBean(Membership.class, this.cluster::join)
		.withBean(CacheManager.class, () -> new ConcurrentMapCacheManager())
		.withPropertyValues("membership.cache.evict=fares");

	@Test
	void warnsOnceAboutAnUnsupportedKey(CapturedOutput output) {
		this.runner.run((context) -> {
			Cache fares = context.getBean(CacheManager.class).getCache("fares");
			fares.evict(1);
			fares.clear();
			assertThat(output).doesNotContain("cache=fares keyType");
			fares.evict(1.5);
			fares.evict(2.5);
			assertThat(output).containsOnlyOnce("cache=fares keyType=java.lang.Double");
		});
	}

	@Test
	void warnsOnceAboutAnEvictionInsideAReactiveTransaction(CapturedOutput output) {
		TransactionalOperator operator = TransactionalOperator.create(new EmptyTransactionManager());
		this.runner.withUserConfiguration(Caching.class).withBean(Fares.class).run((context) -> {
			Fares fares = context.getBean(Fares.class);
			fares.change(operator.transactional(Mono.just(1))).block();
			operator.transactional(fares.find().then(fares.changeUnlisted())).block();
			assertThat(output).doesNotContain("before a reactive transaction");
			for (int i = 0; i < 2; i++) {
				assertThat(operator.transactional(fares.change(Mono.just(1))).block()).isOne();
				assertThat(operator.transactional(fares.changeAll()).blockLast()).isOne();
			}
			assertThat(output).containsOnlyOnce("Fares.change. Move").containsOnlyOnce("Fares.changeAll. Move");
		});
	}

	@EnableCaching
	static class Caching {

	}

	static class Fares {

		@Cacheable("fares")
		Mono<Integer> find() {
			return Mono.just(1);
		}

		@CacheEvict(cacheNames = "fares", allEntries = true)
		Mono<Integer> change(Mono<Integer> work) {
			return work;
		}

		@CacheEvict("fares")
		Flux<Integer> changeAll() {
			return Flux.just(1);
		}

		@CacheEvict("unlisted")
		Mono<Integer> changeUnlisted() {
			return Mono.just(1);
		}

	}

	@SuppressWarnings("serial")
	static class EmptyTransactionManager extends AbstractReactiveTransactionManager {

		@Override
		protected Object doGetTransaction(TransactionSynchronizationManager manager) {
			return new Object();
		}

		@Override
		protected Mono<Void> doBegin(TransactionSynchronizationManager manager, Object transaction,
				TransactionDefinition definition) {
			return Mono.empty();
		}

		@Override
		protected Mono<Void> doCommit(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
			return Mono.empty();
		}

		@Override
		protected Mono<Void> doRollback(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
			return Mono.empty();
		}

	}

}
