package io.membership.spring.boot.autoconfigure.ownership;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Set;
import java.util.function.Supplier;

import io.membership.spring.boot.ownership.OwnerOnly;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;

/**
 * Lets {@link OwnerOnly} methods run at the owner only, and this instance take part in
 * their work.
 */
@SuppressWarnings("serial")
final class OwnerOnlyBeanPostProcessor extends AbstractBeanFactoryAwareAdvisingPostProcessor {

	private final Supplier<OwnedWork> work;

	private @Nullable ConfigurableBeanFactory placeholders;

	OwnerOnlyBeanPostProcessor(Supplier<OwnedWork> work) {
		this.work = work;
		this.advisor = new DefaultPointcutAdvisor(new AnnotationMatchingPointcut(null, OwnerOnly.class, true),
				new OwnerOnlyInterceptor(work, this::name));
		// Before transactions, and threads of others
		setBeforeExistingAdvisors(true);
		// Before the one that schedules what it finds, which shall find the proxy
		setOrder(Ordered.LOWEST_PRECEDENCE - 1);
	}

	@Override
	public void setBeanFactory(BeanFactory beanFactory) {
		super.setBeanFactory(beanFactory);
		this.placeholders = (beanFactory instanceof ConfigurableBeanFactory configurable) ? configurable : null;
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		Class<?> type = AopUtils.getTargetClass(bean);
		if (isEligible(type)) {
			methods(type).forEach((method) -> {
				check(method);
				this.work.get().work(name(method));
			});
		}
		return super.postProcessAfterInitialization(bean, beanName);
	}

	/** Returns the methods of a type that only the owner is to run. */
	static Set<Method> methods(Class<?> type) {
		return MethodIntrospector
			.selectMethods(type, (MethodIntrospector.MetadataLookup<OwnerOnly>) OwnerOnlyBeanPostProcessor::annotation)
			.keySet();
	}

	private static @Nullable OwnerOnly annotation(Method method) {
		return AnnotatedElementUtils.findMergedAnnotation(method, OwnerOnly.class);
	}

	/** Refuses what would run everywhere, or could not be skipped. */
	private static void check(Method method) {
		String reason = Modifier.isFinal(method.getModifiers()) ? "is final"
				: Modifier.isPrivate(method.getModifiers()) ? "is private"
						: Modifier.isStatic(method.getModifiers()) ? "is static"
								: (method.getReturnType().isPrimitive() && method.getReturnType() != void.class)
										? "returns a primitive value, of which there is none when it is skipped"
										: KotlinDetector.isSuspendingFunction(method) ? "suspends" : null;
		if (reason != null) {
			throw new IllegalStateException("@OwnerOnly has no effect on " + method + ", because it " + reason
					+ ". Use a method that can be overridden and returns nothing.");
		}
	}

	private String name(Method method) {
		OwnerOnly annotation = annotation(method);
		String name = (annotation != null) ? annotation.value() : "";
		String resolved = (this.placeholders != null) ? this.placeholders.resolveEmbeddedValue(name) : name;
		if (resolved == null || resolved.isBlank()) {
			throw new IllegalStateException("@OwnerOnly on " + method + " needs a name for the work");
		}
		return resolved;
	}

}
