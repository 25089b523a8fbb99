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
 * If the application also uses another service registry, that registry keeps locating the
 * server. Other registries register their lookup in bootstrap initializers, which run in
 * no defined order. This class therefore registers on {@link ApplicationStartingEvent},
 * which is published after all initializers.
 */
final class ConfigServerBootstrapper implements ApplicationListener<ApplicationStartingEvent> {

	@Override
	public void onApplicationEvent(ApplicationStartingEvent event) {
		// This listener runs before an unsupported Spring Boot version is reported
		if (SpringBootVersionVerifier.isSupported() && ClassUtils.isPresent(
				"org.springframework.cloud.config.client.ConfigServerInstanceProvider", getClass().getClassLoader())) {
			LocatorRegistrar.register(event);
		}
	}

	/** Nested so that it is loaded only if Spring Cloud Config is on the class path. */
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
