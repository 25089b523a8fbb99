package io.membership.sample.demo;

import java.util.HashMap;
import java.util.Map;

import com.zaxxer.hikari.HikariDataSource;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.sample.SampleApplication;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.aot.AotDetector;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.cloud.bootstrap.LoggingSystemShutdownListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.CommandLinePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/**
 * One additional instance of the shop in this process. It has its own application
 * context, web server, connection pool and node, and keeps its URI across restarts.
 */
final class DemoInstance {

	private static final Logger logger = LoggerFactory.getLogger(DemoInstance.class);

	private final String name;

	private final ConfigurableEnvironment mainEnvironment;

	private final Map<String, Object> properties = new HashMap<>();

	private DatabaseLink database = new DatabaseLink();

	private @Nullable ConfigurableApplicationContext context;

	DemoInstance(String name, String service, String zone, MemberUri seed, ConfigurableEnvironment mainEnvironment) {
		this.name = name;
		this.mainEnvironment = mainEnvironment;
		this.properties.put("demo.members", 0);
		this.properties.put("demo.embedded", true);
		this.properties.put("spring.profiles.active", service);
		this.properties.put("spring.application.name", service);
		this.properties.put("server.port", 0);
		this.properties.put("server.shutdown", "immediate");
		this.properties.put("management.server.port", "");
		this.properties.put("membership.port", 0);
		this.properties.put("membership.advertise.port", "");
		this.properties.put("membership.snapshot-file", "");
		this.properties.put("membership.seeds", seed.toString());
		this.properties.put("membership.payload.name", name);
		this.properties.put("membership.payload.zone", zone);
		this.properties.put("spring.task.scheduling.thread-name-prefix", name + "-job-");
	}

	/** Starts the instance unless it is running, and returns its URI. */
	synchronized MemberUri start() {
		if (this.context == null) {
			this.context = run();
			this.context.getBean(Membership.class).addPublishedEventListener((event) -> {
				if (event.name().equals("greeting")) {
					logger.info("Demo instance {} received the cluster event {}", this.name, event);
				}
			});
		}
		MemberUri uri = this.context.getBean(Membership.class).myself().uri();
		this.properties.put("membership.port", uri.port());
		return uri;
	}

	/** Shuts down gracefully: the instance releases its lock and leaves the cluster. */
	synchronized void stop() {
		if (this.context != null) {
			this.context.close();
			this.context = null;
		}
	}

	/**
	 * Imitates {@code kill -9}. The instance loses its database connections and its node
	 * first, so that the shutdown can neither release a lock nor notify other members.
	 */
	synchronized void crash() {
		if (this.context != null) {
			this.context.getBean(HikariDataSource.class).close();
			this.database.cut();
			this.context.getBean(Membership.class).crash();
			stop();
		}
	}

	private ConfigurableApplicationContext run() {
		// Disable AOT mode, because the code that was generated ahead of time defines
		// only the beans of the main instance
		SpringProperties.setProperty(AotDetector.AOT_ENABLED, "false");
		return createApplication().run();
	}

	SpringApplication createApplication() {
		SpringApplication application = new SpringApplication(SampleApplication.class);
		// The version comes from the main class, which Spring Boot cannot find on the
		// stack of a request
		application.setMainApplicationClass(SampleApplication.class);
		application.setEnvironment(environment());
		this.database = new DatabaseLink();
		application.addInitializers((context) -> context.getBeanFactory().addBeanPostProcessor(this.database));
		application.setBannerMode(Banner.Mode.OFF);
		application.setLogStartupInfo(false);
		application.setRegisterShutdownHook(false);
		// The logging system belongs to the main instance
		application.setListeners(application.getListeners()
			.stream()
			.filter((listener) -> !(listener instanceof LoggingApplicationListener))
			.filter((listener) -> !(listener instanceof LoggingSystemShutdownListener))
			.toList());
		return application;
	}

	/**
	 * Creates the environment of this instance. The instance's own properties have the
	 * highest precedence. The environment also includes the main instance's command line
	 * arguments or test properties. This instance thereby shares settings such as the
	 * encryption key.
	 */
	private ConfigurableEnvironment environment() {
		StandardEnvironment environment = new StandardEnvironment();
		String system = StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME;
		for (PropertySource<?> source : this.mainEnvironment.getPropertySources()) {
			if (source instanceof CommandLinePropertySource || source.getName().equals("Inlined Test Properties")) {
				environment.getPropertySources().addBefore(system, source);
			}
		}
		environment.getPropertySources().addFirst(new MapPropertySource("demo", Map.copyOf(this.properties)));
		return environment;
	}

}
