package io.membership.spring.boot.autoconfigure.discovery.internal.index;

import io.membership.Member;
import org.jspecify.annotations.Nullable;

import org.springframework.cloud.client.ServiceInstance;

/**
 * Creates the {@link ServiceInstance} that a member describes in its payload.
 */
@FunctionalInterface
public interface ServiceInstanceFactory {

	/**
	 * Creates the service instance of a member, regardless of the member's status.
	 * @return the instance, or {@code null} if the member has no service that accepts
	 * calls
	 */
	@Nullable ServiceInstance create(Member member);

}
