package io.membership.spring.boot.autoconfigure.exclusive;

import java.util.List;

import io.membership.spring.boot.autoconfigure.exclusive.internal.integration.ExclusiveBeanPostProcessor;
import io.membership.spring.boot.autoconfigure.internal.SkippableMethodPostProcessor;
import io.membership.spring.boot.exclusive.Exclusive;

import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.util.Assert;

/**
 * Applies the auto-configuration for {@link Exclusive} to child contexts that Spring Boot
 * starts. A child context does not inherit post-processors, so its exclusive methods
 * would otherwise run on every instance.
 */
final class ExclusiveChildContextInitializer implements ApplicationContextInitializer<ConfigurableApplicationContext> {

	@Override
	public void initialize(ConfigurableApplicationContext context) {
		ApplicationContext parent = context.getParent();
		if (parent instanceof ConfigurableApplicationContext configurable && configurable.isActive()
				&& isConfigured(parent) && !AotDetector.useGeneratedArtifacts()
				&& context instanceof BeanDefinitionRegistry registry) {
			registry.registerBeanDefinition("membership.exclusiveInChild",
					new RootBeanDefinition(ChildConfiguration.class));
		}
	}

	private static boolean isConfigured(ApplicationContext context) {
		return context.getBeanNamesForType(ExclusiveBeanPostProcessor.class, true, false).length > 0;
	}

	@ImportAutoConfiguration(MembershipExclusiveAutoConfiguration.class)
	static class ChildConfiguration {

	}

	/**
	 * Fails the startup of a child context whose {@code @Exclusive} methods would have no
	 * effect, because the context lacks the post-processor that proxies them.
	 */
	static final class ChildContextValidator implements ApplicationListener<ContextRefreshedEvent> {

		@Override
		public void onApplicationEvent(ContextRefreshedEvent event) {
			if (!isConfigured(event.getApplicationContext())) {
				List<String> beans = SkippableMethodPostProcessor
					.beanNamesWithAnnotatedMethods(event.getApplicationContext(), Exclusive.class);
				Assert.state(beans.isEmpty(), () -> "@Exclusive has no effect on the beans " + beans
						+ ". Their application context does not load the auto-configuration for exclusive jobs. Add"
						+ " @ImportAutoConfiguration(MembershipExclusiveAutoConfiguration.class) to a configuration"
						+ " class of that context.");
			}
		}

		@Override
		public boolean supportsAsyncExecution() {
			return false;
		}

	}

}
