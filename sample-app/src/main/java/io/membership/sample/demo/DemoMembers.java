package io.membership.sample.demo;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.spring.boot.exclusive.ExclusiveWork;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.stereotype.Component;

/**
 * Runs additional instances of the shop in this process, so that one command starts a
 * working cluster. Every fourth one is a storefront, and the others are inventories. All
 * use this application's node as their seed.
 */
@Component
@EnableConfigurationProperties(DemoProperties.class)
class DemoMembers implements ApplicationRunner, DisposableBean {

	private static final Logger logger = LoggerFactory.getLogger(DemoMembers.class);

	private final Membership node;

	private final ExclusiveWork locks;

	private final ConfigurableEnvironment environment;

	private final DemoProperties properties;

	private final Map<String, DemoInstance> instances = new ConcurrentHashMap<>();

	DemoMembers(Membership node, ExclusiveWork locks, ConfigurableEnvironment environment, DemoProperties properties) {
		this.node = node;
		this.locks = locks;
		this.environment = environment;
		this.properties = properties;
	}

	@Override
	public void run(ApplicationArguments arguments) {
		if (this.properties.watchLocks() || this.properties.members() > 0) {
			// Request the process id only for its side effect: the call makes this
			// instance start reading the lock tables. An instance without exclusive jobs
			// would otherwise never read them.
			this.locks.processId();
		}
		for (int number = 1; number <= this.properties.members(); number++) {
			String name = "demo-" + number;
			String service = (number % 4 == 0) ? "storefront" : "inventory";
			String zone = (number % 2 == 0) ? "west" : "east";
			DemoInstance instance = new DemoInstance(name, service, zone, this.node.myself().uri(), this.environment);
			MemberUri uri = instance.start();
			this.instances.put(uri.toString(), instance);
			logger.info("Started the demo instance {}: service={} uri={}", name, service, uri);
		}
		if (this.properties.members() > 0) {
			logger.info("The shop is ready. Dashboard: http://localhost:{}/membership",
					this.environment.getProperty("local.server.port"));
		}
	}

	@Override
	public void destroy() {
		this.instances.values().parallelStream().forEach(DemoInstance::stop);
	}

	/** Returns the demo instance with the given URI. */
	Optional<DemoInstance> find(String uri) {
		return Optional.ofNullable(this.instances.get(uri));
	}

}
