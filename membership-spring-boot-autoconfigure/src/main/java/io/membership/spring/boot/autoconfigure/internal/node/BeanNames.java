package io.membership.spring.boot.autoconfigure.internal.node;

import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;

/**
 * Names the beans of this project after their methods, such as {@code membership}, where
 * the application has no bean of that name. Until then, and otherwise, their names have a
 * dot, which clashes with none that the application gives.
 */
public final class BeanNames implements BeanDefinitionRegistryPostProcessor {

	private static final String PREFIX = "membership.";

	@Override
	public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
		for (String name : registry.getBeanDefinitionNames()) {
			BeanDefinition definition = registry.getBeanDefinition(name);
			String method = definition.getFactoryMethodName();
			if (name.startsWith(PREFIX) && method != null && !registry.isBeanNameInUse(method)) {
				registry.removeBeanDefinition(name);
				registry.registerBeanDefinition(method, definition);
			}
		}
	}

}
