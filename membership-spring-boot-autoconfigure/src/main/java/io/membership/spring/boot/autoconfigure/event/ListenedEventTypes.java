package io.membership.spring.boot.autoconfigure.event;

import java.lang.reflect.Method;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;

import io.membership.spring.boot.autoconfigure.internal.ContextHierarchyTracker;
import io.membership.spring.boot.event.ClusterEvent;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.ApplicationListenerMethodAdapter;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the {@link ClusterEvent} types that listeners name. A listener of a sealed type
 * names all of its subtypes.
 */
final class ListenedEventTypes {

	/**
	 * The method that returns the {@code @EventListener} method behind a listener. It is
	 * called by reflection because it is public only since Spring Framework 7.0.7.
	 */
	static final Method GET_TARGET_METHOD = Objects
		.requireNonNull(ReflectionUtils.findMethod(ApplicationListenerMethodAdapter.class, "getTargetMethod"));

	static {
		ReflectionUtils.makeAccessible(GET_TARGET_METHOD);
	}

	private final Set<Class<?>> types = new LinkedHashSet<>();

	private ListenedEventTypes() {
	}

	/** Returns the types of a context whose singletons exist. It creates no bean. */
	static Set<Class<?>> of(AbstractApplicationContext context) {
		ListenedEventTypes found = new ListenedEventTypes();
		for (ApplicationListener<?> listener : ContextHierarchyTracker.listeners(context)) {
			Method method = methodOf(listener);
			if (method != null) {
				found.addMethod(method);
			}
			else {
				found.addListener(ResolvableType.forClass(listener.getClass()));
			}
		}
		found.addListenerBeans(context.getBeanFactory());
		return found.types;
	}

	/** Returns the types during AOT processing, when only bean definitions exist. */
	static Set<Class<?>> ofDefinitions(ConfigurableListableBeanFactory beans) {
		ListenedEventTypes found = new ListenedEventTypes();
		for (String name : beans.getBeanDefinitionNames()) {
			Class<?> type = beans.getType(name, false);
			if (type != null && AnnotationUtils.isCandidateClass(type, EventListener.class)) {
				try {
					ReflectionUtils.doWithMethods(type, found::addMethod, ReflectionUtils.USER_DECLARED_METHODS);
				}
				catch (IllegalStateException _) {
					// A method names a missing class, so Spring skips this bean's
					// listeners too
				}
			}
		}
		found.addListenerBeans(beans);
		return found.types;
	}

	/** Returns the {@code @EventListener} method behind a listener, if it has one. */
	static @Nullable Method methodOf(ApplicationListener<?> listener) {
		return (listener instanceof ApplicationListenerMethodAdapter)
				? (Method) ReflectionUtils.invokeMethod(GET_TARGET_METHOD, listener) : null;
	}

	/** Covers lazy beans, and lambdas, whose class does not have the event's type. */
	private void addListenerBeans(ConfigurableListableBeanFactory beans) {
		for (String name : beans.getBeanNamesForType(ApplicationListener.class, true, false)) {
			addListener(ResolvableType.forClass(beans.getType(name, false)));
			Method factory = (beans.containsBeanDefinition(name)
					&& beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition)
							? definition.getResolvedFactoryMethod() : null;
			if (factory != null) {
				addListener(ResolvableType.forMethodReturnType(factory));
			}
		}
	}

	private void addListener(ResolvableType listener) {
		addEvent(listener.as(ApplicationListener.class).getGeneric());
	}

	private void addMethod(Method method) {
		EventListener annotation = AnnotatedElementUtils.findMergedAnnotation(method, EventListener.class);
		if (annotation == null) {
			return;
		}
		for (Class<?> type : annotation.classes()) {
			add(type);
		}
		if (method.getParameterCount() > 0) {
			addEvent(ResolvableType.forMethodParameter(method, 0));
		}
	}

	private void addEvent(ResolvableType event) {
		add(event.as(PayloadApplicationEvent.class).getGeneric().resolve(event.toClass()));
	}

	private void add(Class<?> type) {
		if (ClusterEventTypeRegistry.annotation(type) != null) {
			this.types.add(type);
		}
		if (type.isSealed()) {
			for (Class<?> subtype : type.getPermittedSubclasses()) {
				add(subtype);
			}
		}
	}

}
