package io.membership.spring.boot.autoconfigure.cache;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Map;

import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.cache.Cache;
import org.springframework.util.ClassUtils;
import org.springframework.util.ConcurrentReferenceHashMap;
import org.springframework.util.ReflectionUtils;

/**
 * Serves those who call a manager whose {@code getCache} returns a type of its own, as
 * cache2k's does. They get a subclass of that type, whose methods of {@link Cache}
 * announce what is outdated.
 */
final class TypedCaches extends StaticMethodMatcherPointcut implements MethodInterceptor {

	private static final Logger logger = LoggerFactory.getLogger(TypedCaches.class);

	private final Map<Cache, Object> typed = new ConcurrentReferenceHashMap<>();

	/** Not the bridge method, which those call who know only the interface. */
	@Override
	public boolean matches(Method method, Class<?> targetClass) {
		return method.getName().equals("getCache") && method.getParameterCount() == 1
				&& method.getReturnType() != Cache.class && Cache.class.isAssignableFrom(method.getReturnType());
	}

	@Override
	public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
		Object result = invocation.proceed();
		return (result instanceof AnnouncingCache cache) ? this.typed.computeIfAbsent(cache.target(),
				(target) -> as(invocation.getMethod().getReturnType(), cache)) : result;
	}

	/** Generates the subclasses that a manager needs, which an image cannot do later. */
	void generate(Class<?> manager) {
		for (Method method : manager.getMethods()) {
			if (matches(method, manager) && !Modifier.isFinal(method.getReturnType().getModifiers())) {
				factory(method.getReturnType()).getProxyClass(method.getReturnType().getClassLoader());
			}
		}
	}

	private static Object as(Class<?> type, AnnouncingCache cache) {
		if (Modifier.isFinal(type.getModifiers())) {
			logger.warn("Other instances do not hear what is evicted through the final class {}. Get the cache '{}'"
					+ " through the interface CacheManager.", type.getName(), cache.getName());
			return cache.target();
		}
		ProxyFactory factory = factory(type);
		factory.addAdvice((MethodInterceptor) (call) -> {
			Method own = call.getMethod();
			Method common = ClassUtils.getMethodIfAvailable(Cache.class, own.getName(), own.getParameterTypes());
			return (common != null) ? AopUtils.invokeJoinpointUsingReflection(cache, common, call.getArguments())
					: AopUtils.invokeJoinpointUsingReflection(cache.target(), own, call.getArguments());
		});
		Object proxy = factory.getProxy(type.getClassLoader());
		// Final methods, such as the getName of Spring's caches, run on the proxy's
		// fields
		ReflectionUtils.doWithFields(type, (field) -> field.set(proxy, field.get(cache.target())),
				(field) -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible());
		return proxy;
	}

	private static ProxyFactory factory(Class<?> type) {
		ProxyFactory factory = new ProxyFactory();
		factory.setTargetClass(type);
		factory.setProxyTargetClass(true);
		return factory;
	}

}
