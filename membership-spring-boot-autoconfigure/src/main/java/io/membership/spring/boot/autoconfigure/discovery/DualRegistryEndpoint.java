package io.membership.spring.boot.autoconfigure.discovery;

import java.util.Locale;
import java.util.Set;

import io.membership.spring.boot.autoconfigure.discovery.internal.metadata.ServiceState;

import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.endpoint.ServiceRegistryEndpoint;

/**
 * Replaces Spring Cloud's {@code serviceregistry} endpoint when the application is
 * registered both in the cluster and in another registry. Setting the status updates both
 * the cluster and the other registry. Reading the status queries only the other registry.
 * <p>
 * The overriding methods repeat the operation annotations, because Spring Boot does not
 * find inherited annotations.
 */
final class DualRegistryEndpoint extends ServiceRegistryEndpoint {

	/**
	 * The statuses that put the instance into service. {@code CANCEL_OVERRIDE} is
	 * Eureka's way to clear a manually set status.
	 */
	private static final Set<String> IN_SERVICE_STATUSES = Set.of("UP", "CANCEL_OVERRIDE");

	private final ServiceRegistryEndpoint delegate;

	private final MembershipServiceRegistry registry;

	private final MembershipRegistration registration;

	DualRegistryEndpoint(ServiceRegistryEndpoint delegate, MembershipServiceRegistry registry,
			MembershipRegistration registration) {
		super(registry);
		this.delegate = delegate;
		this.registry = registry;
		this.registration = registration;
	}

	@Override
	public void setRegistration(Registration registration) {
		this.delegate.setRegistration(registration);
	}

	@Override
	@WriteOperation
	public WebEndpointResponse<?> setStatus(String status) {
		WebEndpointResponse<?> response = this.delegate.setStatus(status);
		boolean inService = IN_SERVICE_STATUSES.contains(status.strip().toUpperCase(Locale.ROOT));
		this.registry.setStatus(this.registration, (inService ? ServiceState.UP : ServiceState.OUT_OF_SERVICE).name());
		return response;
	}

	@Override
	@ReadOperation
	@SuppressWarnings("rawtypes") // signature is inherited
	public WebEndpointResponse getStatus() {
		return this.delegate.getStatus();
	}

}
