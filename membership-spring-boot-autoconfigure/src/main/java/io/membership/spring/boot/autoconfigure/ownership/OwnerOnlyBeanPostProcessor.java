package io.membership.spring.boot.autoconfigure.ownership;

import java.lang.reflect.Method;
import java.util.function.Supplier;

import io.membership.spring.boot.autoconfigure.internal.SkippableMethodPostProcessor;
import io.membership.spring.boot.autoconfigure.internal.trace.ClusterEventTracing;
import io.membership.spring.boot.ownership.OwnerOnly;

/**
 * Proxies beans that have {@link OwnerOnly} methods. It also registers this instance as a
 * candidate for each such method, so that the cluster can choose this instance to run the
 * method.
 */
@SuppressWarnings("serial")
final class OwnerOnlyBeanPostProcessor extends SkippableMethodPostProcessor<OwnerOnly> {

	private final Supplier<OwnerOnlyJobRegistry> registry;

	OwnerOnlyBeanPostProcessor(Supplier<OwnerOnlyJobRegistry> registry, ClusterEventTracing tracing) {
		super(OwnerOnly.class, OwnerOnly::value);
		this.registry = registry;
		setInterceptor(new OwnerOnlyInterceptor(registry, this::name, tracing));
	}

	@Override
	protected void onAnnotatedMethod(Method method, Object proxy, String beanName) {
		this.registry.get().role(name(method));
	}

}
