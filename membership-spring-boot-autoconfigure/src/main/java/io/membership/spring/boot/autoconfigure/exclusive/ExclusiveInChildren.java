package io.membership.spring.boot.autoconfigure.exclusive;

import java.util.List;

import io.membership.spring.boot.autoconfigure.internal.WorkMethodPostProcessor;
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
 * A child context inherits no post-processor, so its {@link Exclusive} methods would run
 * everywhere. One that Spring Boot starts gets the auto-configuration of its parent.
 */
final class ExclusiveInChildren implements ApplicationContextInitializer<ConfigurableApplicationContext> {

	@Override
	public void initialize(ConfigurableApplicationContext context) {
		ApplicationContext parent = context.getParent();
		if (parent instanceof ConfigurableApplicationContext open && open.isActive() && isConfigured(parent)
				&& !AotDetector.useGeneratedArtifacts() && context instanceof BeanDefinitionRegistry registry) {
			registry.registerBeanDefinition("membership.exclusiveInChild", new RootBeanDefinition(Inherited.class));
		}
	}

	private static boolean isConfigured(ApplicationContext context) {
		return context.getBeanNamesForType(ExclusiveBeanPostProcessor.class, true, false).length > 0;
	}

	@ImportAutoConfiguration(MembershipExclusiveAutoConfiguration.class)
	static class Inherited {

	}

	/** Stops the start of any other child that has such methods. */
	static final class Check implements ApplicationListener<ContextRefreshedEvent> {

		@Override
		public void onApplicationEvent(ContextRefreshedEvent event) {
			if (!isConfigured(event.getApplicationContext())) {
				List<String> beans = WorkMethodPostProcessor.beans(event.getApplicationContext(), Exclusive.class);
				Assert.state(beans.isEmpty(),
						() -> "@Exclusive has no effect on the beans " + beans
								+ ": their context has no auto-configuration."
								+ " Add @ImportAutoConfiguration(MembershipExclusiveAutoConfiguration.class) there.");
			}
		}

		@Override
		public boolean supportsAsyncExecution() {
			return false;
		}

	}

}
