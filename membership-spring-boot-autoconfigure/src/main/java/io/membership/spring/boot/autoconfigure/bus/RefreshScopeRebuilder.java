package io.membership.spring.boot.autoconfigure.bus;

import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;

import org.springframework.beans.BeansException;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Creates the {@code @RefreshScope} beans again after a refresh has destroyed them.
 * Spring Cloud would wait for their next use, so a value that breaks such a bean would go
 * unnoticed until all instances have it. Only beans that have existed before are created,
 * because a lazy bean may be unusable on purpose. Thread-safe.
 */
final class RefreshScopeRebuilder implements BeanPostProcessor {

	private static final String SCOPE = "refresh";

	private final ConfigurableListableBeanFactory beans;

	private final Set<String> createdBeans = new CopyOnWriteArraySet<>();

	RefreshScopeRebuilder(ConfigurableListableBeanFactory beans) {
		this.beans = beans;
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String name) {
		if (this.beans.containsBeanDefinition(name) && SCOPE.equals(this.beans.getBeanDefinition(name).getScope())) {
			this.createdBeans.add(name);
		}
		return bean;
	}

	/**
	 * Creates the beans that do not exist at the moment.
	 * @throws BeansException if a bean cannot be created
	 */
	void rebuild() {
		this.createdBeans.forEach(this.beans::getBean);
	}

}
