package io.membership.spring.boot.autoconfigure.internal.discovery.loadbalancer;

import io.membership.MemberUri;
import org.jspecify.annotations.Nullable;

import org.springframework.cloud.client.ServiceInstance;

/**
 * Finds the cluster member that a {@link ServiceInstance} represents.
 */
@FunctionalInterface
public interface InstanceMemberResolver {

	/**
	 * Returns the member that an instance represents.
	 * @param instance an instance from any registry
	 * @return the member's URI, or {@code null} if the instance comes from another
	 * registry or is a wrapper
	 */
	@Nullable MemberUri resolve(ServiceInstance instance);

}
