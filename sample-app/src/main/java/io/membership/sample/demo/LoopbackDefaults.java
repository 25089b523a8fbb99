package io.membership.sample.demo;

import java.util.HashMap;
import java.util.Map;

import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Keeps the demo on loopback while it advertises {@code localhost}, because it has
 * neither a key nor a login. A deployment advertises another host, and listens on all
 * interfaces.
 */
class LoopbackDefaults implements EnvironmentPostProcessor {

	private static final String LOOPBACK = "127.0.0.1";

	@Override
	public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
		if (!"localhost".equals(environment.getProperty("membership.advertise.host"))) {
			return;
		}
		Map<String, Object> defaults = new HashMap<>();
		defaults.put("membership.address", LOOPBACK);
		// A single instance may run in a container that publishes its HTTP port
		if (Binder.get(environment).bindOrCreate("demo", DemoProperties.class).members() > 0
				|| environment.containsProperty("demo.embedded")) {
			defaults.put("server.address", LOOPBACK);
		}
		environment.getPropertySources().addLast(new MapPropertySource("loopbackDefaults", defaults));
	}

}
