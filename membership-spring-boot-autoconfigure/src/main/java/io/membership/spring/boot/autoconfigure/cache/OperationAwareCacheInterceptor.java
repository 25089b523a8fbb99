package io.membership.spring.boot.autoconfigure.cache;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationInvocationContext;
import org.springframework.cache.interceptor.CacheOperationInvoker;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.cache.interceptor.SimpleCacheResolver;
import org.springframework.core.PriorityOrdered;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * A {@link CacheInterceptor} that tells each {@link EvictionBroadcastingCache} which
 * cache annotation is being executed.
 * <p>
 * Both {@code @CachePut} and {@code @Cacheable} call the cache's {@code put} method, but
 * only a call for {@code @CachePut} must be broadcast. The cache cannot reliably tell the
 * two kinds of call apart by itself. Either annotation may call {@code put} on any
 * thread, and any number of times.
 */
@SuppressWarnings("serial")
final class OperationAwareCacheInterceptor extends CacheInterceptor {

	private static final boolean REACTIVE_TRANSACTIONS_PRESENT = ClassUtils.isPresent("reactor.core.publisher.Mono",
			OperationAwareCacheInterceptor.class.getClassLoader())
			&& ClassUtils.isPresent("org.springframework.transaction.reactive.TransactionContext",
					OperationAwareCacheInterceptor.class.getClassLoader());

	private final @Nullable ReactiveTransactionEvictions reactiveEvictions = REACTIVE_TRANSACTIONS_PRESENT
			? new ReactiveTransactionEvictions() : null;

	private final List<String> cacheNames;

	private final SingletonSupplier<ClusteredCacheRegistry> registry;

	private OperationAwareCacheInterceptor(CacheInterceptor original, List<String> cacheNames, BeanFactory beans) {
		this.cacheNames = cacheNames;
		this.registry = SingletonSupplier.of(() -> beans.getBean(ClusteredCacheRegistry.class));
		configure(original::getErrorHandler, original::getKeyGenerator, original::getCacheResolver, null);
		setCacheOperationSource(original.getCacheOperationSource());
		setBeanFactory(beans);
	}

	@Override
	public void afterSingletonsInstantiated() {
		super.afterSingletonsInstantiated();
		ClusteredCacheRegistry caches = this.registry.obtain();
		if (getCacheResolver() instanceof SimpleCacheResolver resolver
				&& !BroadcastingCacheManagerPostProcessor.isProxied(resolver.getCacheManager())) {
			caches.checkLater(resolver.getCacheManager());
		}
	}

	@Override
	protected @Nullable Object execute(CacheOperationInvoker invoker, Object target, Method method,
			@Nullable Object[] args) {
		if (this.reactiveEvictions != null && this.reactiveEvictions.supports(method)) {
			return this.reactiveEvictions.execute(() -> super.execute(invoker, target, method, args));
		}
		return super.execute(invoker, target, method, args);
	}

	@Override
	protected Collection<? extends Cache> getCaches(CacheOperationInvocationContext<CacheOperation> context,
			CacheResolver resolver) {
		List<Cache> caches = new ArrayList<>(super.getCaches(context, resolver));
		caches.replaceAll((cache) -> this.cacheNames.contains(cache.getName())
				? decorate(resolver, cache, context.getOperation()) : cache);
		return caches;
	}

	private Cache decorate(CacheResolver resolver, Cache cache, CacheOperation operation) {
		EvictionBroadcastingCache decorated = this.registry.obtain().decorate(resolver, cache).forOperation(operation);
		if (this.reactiveEvictions != null && !(operation instanceof CacheableOperation)) {
			this.reactiveEvictions.addToCurrentCall(decorated);
		}
		return decorated;
	}

	/**
	 * Replaces Spring's {@link CacheInterceptor} bean with an
	 * {@link OperationAwareCacheInterceptor}. Spring creates that bean before most
	 * post-processors exist. This post-processor is {@link PriorityOrdered} so that it is
	 * registered early enough to see the bean.
	 */
	static final class PostProcessor implements BeanPostProcessor, PriorityOrdered {

		private final List<String> cacheNames;

		private final BeanFactory beans;

		PostProcessor(List<String> cacheNames, BeanFactory beans) {
			this.cacheNames = cacheNames;
			this.beans = beans;
		}

		@Override
		public Object postProcessAfterInitialization(Object bean, String beanName) {
			return (bean.getClass() == CacheInterceptor.class)
					? new OperationAwareCacheInterceptor((CacheInterceptor) bean, this.cacheNames, this.beans) : bean;
		}

		@Override
		public int getOrder() {
			return LOWEST_PRECEDENCE;
		}

	}

}
