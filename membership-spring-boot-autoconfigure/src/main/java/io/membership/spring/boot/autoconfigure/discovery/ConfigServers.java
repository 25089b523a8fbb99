package io.membership.spring.boot.autoconfigure.discovery;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.spring.boot.autoconfigure.internal.node.EarlyLookup;
import io.membership.spring.boot.autoconfigure.internal.property.MembershipBinder;
import io.membership.spring.boot.autoconfigure.internal.service.ServiceDescription;
import org.apache.commons.logging.Log;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.config.client.ConfigServerInstanceProvider;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Finds the instances of the Config Server: at first as a stranger who asks the seeds,
 * and by the application's own node as soon as that knows them. Until then, and when all
 * of them are gone, those that were found last count.
 */
final class ConfigServers implements ConfigServerInstanceProvider.Function {

	/** Whoever wants to wait for longer lets Spring Cloud Config retry. */
	static final Duration PATIENCE = Duration.ofSeconds(3);

	private static final String PATH = "configPath";

	private final ServiceInstanceFactory instanceFactory;

	private volatile @Nullable ObjectProvider<ServiceIndex> index;

	private volatile List<ServiceInstance> last = List.of();

	ConfigServers(ServiceInstanceFactory instanceFactory) {
		this.instanceFactory = instanceFactory;
	}

	/** Asks the node of an application from now on, which has no beans yet. */
	void askNodeOf(ConfigurableApplicationContext context) {
		this.index = context.getBeanFactory().getBeanProvider(ServiceIndex.class);
	}

	@Override
	public List<ServiceInstance> apply(String serviceId) {
		ServiceIndex known = (this.index != null) ? this.index.getIfAvailable() : null;
		List<ServiceInstance> instances = (known != null) ? known.instances(serviceId) : List.of();
		if (!instances.isEmpty()) {
			this.last = instances;
		}
		return this.last.stream().map(ConfigServers::withPath).toList();
	}

	/** The client looks for the context path under a name of its own. */
	private static ServiceInstance withPath(ServiceInstance server) {
		Map<String, String> metadata = new TreeMap<>(Objects.requireNonNull(server.getMetadata()));
		String path = metadata.get(ServiceDescription.CONTEXT_PATH_KEY);
		if (path != null) {
			metadata.putIfAbsent(PATH, path);
		}
		return new DefaultServiceInstance(server.getInstanceId(), server.getServiceId(), server.getHost(),
				server.getPort(), server.isSecure(), metadata);
	}

	@Override
	public List<ServiceInstance> apply(String serviceId, Binder binder, BindHandler bindHandler, Log log) {
		if (this.index == null && isEnabled(binder)) {
			EarlyLookup mesh = new EarlyLookup(binder, bindHandler);
			if (mesh.isPossible()) {
				this.last = mesh.find((member) -> isInstance(member, serviceId), PATIENCE)
					.stream()
					.map(this::instance)
					.toList();
			}
			else {
				log.warn("The Config Server cannot be looked up in the mesh: set 'membership.seeds', because other"
						+ " ways to find members begin when the application has its configuration");
			}
		}
		return apply(serviceId);
	}

	private static boolean isEnabled(Binder binder) {
		return MembershipBinder.isOn(binder, "membership.discovery.enabled", true)
				&& binder.bind("spring.cloud.discovery.enabled", Boolean.class).orElse(true);
	}

	private boolean isInstance(Member member, String serviceId) {
		ServiceInstance instance = (member.status() == MemberStatus.ALIVE) ? this.instanceFactory.create(member) : null;
		return instance != null && instance.getServiceId().equalsIgnoreCase(serviceId);
	}

	private ServiceInstance instance(Member member) {
		return Objects.requireNonNull(this.instanceFactory.create(member));
	}

}
