package io.membership.spring.boot.autoconfigure.discovery;

import java.util.Locale;
import java.util.Set;

import io.membership.spring.boot.autoconfigure.internal.service.ServiceState;

import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.endpoint.ServiceRegistryEndpoint;

/**
 * Replaces Spring Cloud's {@code serviceregistry} endpoint when the application is
 * registered both in the cluster and in another registry. A status change goes to both,
 * and a read returns the other registry's status.
 * <p>
 * The overriding methods repeat their annotations because Spring Boot does not find
 * inherited ones.
 */
final class SharedStatusEndpoint extends ServiceRegistryEndpoint {

	/**
	 * The statuses that put the instance into service. {@code CANCEL_OVERRIDE} is
	 * Eureka's way to clear a manually set status.
	 */
	private static final Set<String> CALLED = Set.of("UP", "CANCEL_OVERRIDE");

	private final ServiceRegistryEndpoint other;

	private final MembershipServiceRegistry registry;

	private final MembershipRegistration registration;

	SharedStatusEndpoint(ServiceRegistryEndpoint other, MembershipServiceRegistry registry,
			MembershipRegistration registration) {
		super(registry);
		this.other = other;
		this.registry = registry;
		this.registration = registration;
	}

	@Override
	public void setRegistration(Registration registration) {
		this.other.setRegistration(registration);
	}

	@Override
	@WriteOperation
	public WebEndpointResponse<?> setStatus(String status) {
		WebEndpointResponse<?> response = this.other.setStatus(status);
		boolean called = CALLED.contains(status.strip().toUpperCase(Locale.ROOT));
		this.registry.setStatus(this.registration, (called ? ServiceState.UP : ServiceState.OUT_OF_SERVICE).name());
		return response;
	}

	@Override
	@ReadOperation
	@SuppressWarnings("rawtypes") // signature is inherited
	public WebEndpointResponse getStatus() {
		return this.other.getStatus();
	}

}
