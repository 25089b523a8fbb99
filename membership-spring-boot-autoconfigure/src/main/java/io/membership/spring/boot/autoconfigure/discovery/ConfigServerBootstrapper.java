package io.membership.spring.boot.autoconfigure.discovery;

import io.membership.spring.boot.autoconfigure.discovery.internal.configserver.ConfigServerLocator;
import io.membership.spring.boot.autoconfigure.internal.SpringBootVersionVerifier;

import org.springframework.boot.bootstrap.BootstrapRegistry;
import org.springframework.boot.context.event.ApplicationStartingEvent;
import org.springframework.cloud.config.client.ConfigServerInstanceProvider;
import org.springframework.context.ApplicationListener;
import org.springframework.util.ClassUtils;

/**
 * Lets the Spring Cloud Config client find its server in the cluster ({@code
 * spring.cloud.config.discovery.enabled}).
 * <p>
 * If the application also uses another service registry, such as Eureka, that registry
 * should keep locating the server. This class therefore registers its Config Server
 * lookup only if no other lookup is registered. Other registries register their lookups
 * in bootstrap initializers. This class listens for {@link ApplicationStartingEvent},
 * because Spring Boot publishes that event after all those initializers have run.
 */
final class ConfigServerBootstrapper implements ApplicationListener<ApplicationStartingEvent> {

	@Override
	public void onApplicationEvent(ApplicationStartingEvent event) {
		// Do nothing on an unsupported Spring Boot version. A startup check reports such
		// a version, but this listener runs before that check.
		if (SpringBootVersionVerifier.isSupported() && ClassUtils.isPresent(
				"org.springframework.cloud.config.client.ConfigServerInstanceProvider", getClass().getClassLoader())) {
			LocatorRegistrar.register(event);
		}
	}

	/**
	 * Registers the Config Server lookup. This is a separate class so that the JVM loads
	 * it only if Spring Cloud Config is on the class path.
	 */
	private static final class LocatorRegistrar {

		static void register(ApplicationStartingEvent starting) {
			BootstrapRegistry registry = starting.getBootstrapContext();
			ConfigServerLocator locator = new ConfigServerLocator(MembershipServiceInstance::of);
			registry.registerIfAbsent(ConfigServerInstanceProvider.Function.class,
					BootstrapRegistry.InstanceSupplier.of(locator));
			registry.addCloseListener((event) -> locator.useIndexOf(event.getApplicationContext()));
		}

	}

}
