package io.membership.spring.boot.autoconfigure.cache;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

import org.springframework.core.KotlinDetector;
import org.springframework.core.Ordered;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;

/**
 * Repeats the evictions of an annotated method when its reactive transaction ends,
 * because a reader may have cached the old value in the meantime. The cache cannot find
 * such a transaction, which is bound to a subscription instead of a thread. This class
 * needs Reactor and {@code spring-tx}. Thread-safe.
 */
final class ReactiveTransactionEvictions {

	private static final String KOTLIN_FLOW = "kotlinx.coroutines.flow.Flow";

	private static final ThreadLocal<@Nullable List<EvictionBroadcastingCache>> CURRENT_CALL = new ThreadLocal<>();

	boolean supports(Method method) {
		Class<?> type = method.getReturnType();
		return type == Mono.class || type == Flux.class || type == Publisher.class || type.getName().equals(KOTLIN_FLOW)
				|| KotlinDetector.isSuspendingFunction(method);
	}

	/**
	 * Runs the cache aspect, which resolves its caches on this thread. Each subscription
	 * to the result registers these caches with its transaction.
	 */
	@Nullable Object execute(Supplier<@Nullable Object> aspect) {
		List<EvictionBroadcastingCache> outer = CURRENT_CALL.get();
		List<EvictionBroadcastingCache> caches = new ArrayList<>();
		CURRENT_CALL.set(caches);
		try {
			Object result = aspect.get();
			return (result == null || caches.isEmpty()) ? result : registerOnSubscription(result, caches);
		}
		finally {
			CURRENT_CALL.set(outer);
		}
	}

	void addToCurrentCall(EvictionBroadcastingCache cache) {
		List<EvictionBroadcastingCache> caches = CURRENT_CALL.get();
		if (caches != null) {
			caches.add(cache);
		}
	}

	private static Object registerOnSubscription(Object result, List<EvictionBroadcastingCache> caches) {
		if (result instanceof Mono<?> mono) {
			return mono.contextWrite((context) -> register(context, caches));
		}
		ReactiveAdapter adapter = ReactiveAdapterRegistry.getSharedInstance().getAdapter(result.getClass());
		return (adapter == null) ? result : adapter
			.fromPublisher(Flux.from(adapter.toPublisher(result)).contextWrite((context) -> register(context, caches)));
	}

	private static Context register(Context context, List<EvictionBroadcastingCache> caches) {
		context.<TransactionContext>getOrEmpty(TransactionContext.class).ifPresent((transaction) -> {
			TransactionSynchronizationManager manager = new TransactionSynchronizationManager(transaction);
			// Spring's set of synchronizations is not thread-safe
			synchronized (transaction) {
				if (manager.isActualTransactionActive() && manager.isSynchronizationActive()) {
					manager.registerSynchronization(new Repetition(caches));
				}
			}
		});
		return context;
	}

	private record Repetition(List<EvictionBroadcastingCache> caches) implements TransactionSynchronization, Ordered {

		/** Transactional event listeners run later, and must not read a stale value. */
		@Override
		public int getOrder() {
			return HIGHEST_PRECEDENCE;
		}

		@Override
		public Mono<Void> afterCompletion(int status) {
			return Flux.fromIterable(this.caches)
				.doOnNext((cache) -> cache.afterReactiveTransaction(status == STATUS_COMMITTED))
				.then();
		}

	}

}
