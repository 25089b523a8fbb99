package io.membership.spring.boot.autoconfigure.discovery;

import io.membership.spring.boot.autoconfigure.internal.SpringBootVersionVerifier;
import io.membership.spring.boot.autoconfigure.internal.discovery.configserver.ConfigServerLocator;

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
 * should keep locating the server. This class therefore registers its lookup only if no
 * other lookup exists. Other registries register theirs in bootstrap initializers, so
 * this class waits for {@link ApplicationStartingEvent}, which follows all initializers.
 */
final class ConfigServerBootstrapper implements ApplicationListener<ApplicationStartingEvent> {

	@Override
	public void onApplicationEvent(ApplicationStartingEvent event) {
		// Check the Spring Boot version here, because this listener runs before the
		// startup check that reports an unsupported version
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
