package io.membership.spring.boot.autoconfigure.ownership;

import java.lang.reflect.Method;
import java.util.function.Supplier;

import io.membership.spring.boot.autoconfigure.internal.WorkMethodPostProcessor;
import io.membership.spring.boot.autoconfigure.internal.trace.MeshTracing;
import io.membership.spring.boot.ownership.OwnerOnly;

/**
 * Proxies beans with {@link OwnerOnly} methods, and registers this instance as a
 * candidate for each method's job.
 */
@SuppressWarnings("serial")
final class OwnerOnlyBeanPostProcessor extends WorkMethodPostProcessor<OwnerOnly> {

	private final Supplier<OwnedWork> work;

	OwnerOnlyBeanPostProcessor(Supplier<OwnedWork> work, MeshTracing tracing) {
		super(OwnerOnly.class, OwnerOnly::value);
		this.work = work;
		intercept(new OwnerOnlyInterceptor(work, this::name, tracing));
	}

	@Override
	protected void found(Method method, Object proxy, String beanName) {
		this.work.get().work(name(method));
	}

}
