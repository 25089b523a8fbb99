package io.membership.spring.boot.autoconfigure.cache;

import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.AbstractAdvisingBeanPostProcessor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NativeDetector;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Proxies every {@link CacheManager} so that it returns an {@link AnnouncingCache} for
 * each cache in {@code membership.cache.evict}. The proxy is a subclass of the manager,
 * so it can still be injected by its concrete type, such as {@code CaffeineCacheManager}.
 */
@SuppressWarnings("serial")
final class CacheManagerPostProcessor extends AbstractAdvisingBeanPostProcessor {

	private static final String GET = "getCache";

	/** This method exists since Spring Framework 7.0.2. */
	private static final String RESET = "resetCaches";

	private final List<String> names;

	private final SingletonSupplier<Evictions> evictions;

	private final TypedCaches typed = new TypedCaches();

	/**
	 * Creates a post-processor.
	 * @param names the names of the caches whose evictions are broadcast
	 * @param beans provides the {@link Evictions} bean
	 */
	CacheManagerPostProcessor(List<String> names, BeanFactory beans) {
		this.names = names;
		this.evictions = SingletonSupplier.of(() -> beans.getBean(Evictions.class));
		this.advisor = new DefaultPointcutAdvisor(new Methods(), (MethodInterceptor) this::call);
	}

	List<String> names() {
		return this.names;
	}

	/**
	 * Returns whether this post-processor has proxied a manager. A scoped proxy counts,
	 * because its target is processed when it is created.
	 */
	static boolean announces(Object manager) {
		return manager instanceof ScopedObject
				|| (manager instanceof Advised advised && Stream.of(advised.getAdvisors())
					.anyMatch((one) -> one instanceof PointcutAdvisor ours && ours.getPointcut() instanceof Methods));
	}

	@Override
	public Class<?> determineBeanType(Class<?> beanClass, String beanName) {
		if (isEligible(beanClass)) {
			this.typed.generate(beanClass);
		}
		return super.determineBeanType(beanClass, beanName);
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		Object processed = super.postProcessAfterInitialization(bean, beanName);
		if (processed instanceof Advised advised && this.advisor != null && advised.indexOf(this.advisor) >= 0) {
			advised.addAdvisor(advised.indexOf(this.advisor), new DefaultPointcutAdvisor(this.typed, this.typed));
		}
		return processed;
	}

	private @Nullable Object call(MethodInvocation invocation) throws Throwable {
		CacheManager manager = (CacheManager) Objects.requireNonNull(invocation.getThis());
		if (invocation.getMethod().getName().equals(GET)) {
			return announcing(manager, invocation.proceed());
		}
		List<String> reset = manager.getCacheNames().stream().filter(this.names::contains).toList();
		Object nothing = invocation.proceed();
		for (String name : reset) {
			if (announcing(manager, manager.getCache(name)) instanceof Cache cache) {
				cache.clear();
			}
		}
		return nothing;
	}

	private @Nullable Object announcing(CacheManager manager, @Nullable Object cache) {
		return (cache instanceof Cache plain && this.names.contains(plain.getName()))
				? AnnouncingCache.of(manager, plain, this.evictions.obtain()) : cache;
	}

	/**
	 * Called both during AOT processing and at startup, so both use the same proxy class.
	 */
	@Override
	protected void customizeProxyFactory(ProxyFactory factory) {
		Class<?> type = Objects.requireNonNull(factory.getTargetClass());
		if (type.isInterface() || Modifier.isFinal(type.getModifiers())) {
			return;
		}
		// A native image contains no generated subclass for a bean that is declared only
		// as CacheManager
		if (NativeDetector.inNativeImage()
				&& !ClassUtils.isPresent(type.getName() + "$$SpringCGLIB$$0", type.getClassLoader())) {
			factory.setInterfaces(CacheManager.class);
		}
		else {
			factory.setInterfaces();
			factory.setProxyTargetClass(true);
		}
	}

	/**
	 * Applies the parent's cache post-processors to a child context that has no
	 * auto-configuration.
	 */
	static final class ForChildren implements ApplicationContextInitializer<ConfigurableApplicationContext> {

		@Override
		public void initialize(ConfigurableApplicationContext context) {
			if (context.getParent() != null) {
				context.addBeanFactoryPostProcessor(ForChildren::inherit);
			}
		}

		private static void inherit(ConfigurableListableBeanFactory beans) {
			Class<CacheManagerPostProcessor> type = CacheManagerPostProcessor.class;
			if (beans.getParentBeanFactory() instanceof ListableBeanFactory parent
					&& beans.getBeanNamesForType(type, true, false).length == 0) {
				BeanFactoryUtils.beansOfTypeIncludingAncestors(parent, type, true, false)
					.values()
					.stream()
					.findFirst()
					.ifPresent((inherited) -> {
						beans.addBeanPostProcessor(new CacheManagerPostProcessor(inherited.names, beans));
						beans.addBeanPostProcessor(new DeclaringInterceptor.PostProcessor(inherited.names, beans));
					});
			}
		}

	}

	/**
	 * Matches {@code getCache}, and {@code resetCaches}, which clears the caches without
	 * calling {@code getCache} on the proxy.
	 */
	private static final class Methods extends StaticMethodMatcherPointcut {

		Methods() {
			setClassFilter(CacheManager.class::isAssignableFrom);
		}

		@Override
		public boolean matches(java.lang.reflect.Method method, Class<?> targetClass) {
			return (method.getName().equals(GET) && method.getParameterCount() == 1)
					|| (method.getName().equals(RESET) && method.getParameterCount() == 0);
		}

	}

}
