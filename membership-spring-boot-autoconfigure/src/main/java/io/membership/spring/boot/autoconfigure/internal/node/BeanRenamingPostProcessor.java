package io.membership.spring.boot.autoconfigure.internal.node;

import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;

/**
 * Gives this library's beans their usual names where possible. Each bean is first
 * registered under a name with a dot, such as {@code membership.node}, which cannot clash
 * with the application's beans. This class then renames the bean to the name of its
 * {@code @Bean} method, such as {@code membership}, unless the application already uses
 * that name.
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
