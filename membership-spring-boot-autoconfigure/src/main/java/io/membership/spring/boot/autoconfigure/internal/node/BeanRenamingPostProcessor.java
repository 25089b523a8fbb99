package io.membership.spring.boot.autoconfigure.internal.node;

import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;

/**
 * Renames this library's beans after their factory methods, for example from {@code
 * membership.node} to {@code membership}, unless the application already uses that name.
 * The beans are first registered under names with a dot, so that they cannot clash with
 * the application's bean names.
 */
public final class BeanRenamingPostProcessor implements BeanDefinitionRegistryPostProcessor {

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
