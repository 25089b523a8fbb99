package io.membership.spring.boot.autoconfigure.discovery.internal.ejection;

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
	 * @return the member's URI, or {@code null} if this library did not create the
	 * instance object. Examples are an instance from another registry, and a wrapper that
	 * an HTTP client created.
	 */
	@Nullable MemberUri resolve(ServiceInstance instance);

}
