package io.membership.spring.boot.autoconfigure.cache;

import java.lang.reflect.Method;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

import org.springframework.transaction.reactive.TransactionContext;

/**
 * Warns once for each method that evicts inside a reactive transaction. Such a
 * transaction is not bound to a thread, so the eviction cannot wait for its commit. This
 * class needs Reactor and {@code spring-tx}. Thread-safe.
 */
final class ReactiveTransactionWarning {

	private static final Logger logger = LoggerFactory.getLogger(ReactiveTransactionWarning.class);

	private final Set<Method> warnedMethods = ConcurrentHashMap.newKeySet();

	boolean supports(Method method) {
		return method.getReturnType() == Mono.class || method.getReturnType() == Flux.class;
	}

	/** Returns the result of an evicting method, with a check at each subscription. */
	@Nullable Object watch(Method method, @Nullable Object result) {
		if (result instanceof Mono<?> mono) {
			return mono.contextWrite((context) -> check(method, context));
		}
		return (result instanceof Flux<?> flux) ? flux.contextWrite((context) -> check(method, context)) : result;
	}

	private Context check(Method method, Context context) {
		if (context.hasKey(TransactionContext.class)
				&& context.get(TransactionContext.class).isActualTransactionActive()
				&& this.warnedMethods.add(method)) {
			logger.warn("A cache is evicted before a reactive transaction commits, so an instance can cache the old "
					+ "value again: method={}.{}. Move @CacheEvict or @CachePut to a method of another bean that calls "
					+ "the transactional method.", method.getDeclaringClass().getName(), method.getName());
		}
		return context;
	}

}
