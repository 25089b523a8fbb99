package io.membership.spring.boot.autoconfigure.discovery;

import org.springframework.boot.bootstrap.BootstrapRegistry;
import org.springframework.boot.context.event.ApplicationStartingEvent;
import org.springframework.cloud.config.client.ConfigServerInstanceProvider;
import org.springframework.context.ApplicationListener;
import org.springframework.util.ClassUtils;

/**
 * Lets Spring Cloud Config find its server in the mesh
 * ({@code spring.cloud.config.discovery.enabled}). If the application uses a registry as
 * well, that one is asked, as it was before there was a mesh: registries register their
 * look-up in initializers, in no certain order, and this event follows the last of them.
 */
final class ConfigServerBootstrapper implements ApplicationListener<ApplicationStartingEvent> {

	@Override
	public void onApplicationEvent(ApplicationStartingEvent event) {
		if (ClassUtils.isPresent("org.springframework.cloud.config.client.ConfigServerInstanceProvider",
				getClass().getClassLoader())) {
			Registration.register(event.getBootstrapContext());
		}
	}

	/** Needs the classes of Spring Cloud Config. */
	private static final class Registration {

		static void register(BootstrapRegistry registry) {
			ConfigServers servers = new ConfigServers(MembershipServiceInstance::of);
			registry.registerIfAbsent(ConfigServerInstanceProvider.Function.class,
					BootstrapRegistry.InstanceSupplier.of(servers));
			registry.addCloseListener((event) -> servers.askNodeOf(event.getApplicationContext()));
		}

	}

}
