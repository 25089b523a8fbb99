package io.membership.spring.boot.autoconfigure.discovery;

import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

import io.membership.Member;
import io.membership.MemberUri;
import io.membership.Membership;

import org.springframework.cloud.client.ServiceInstance;

/**
 * Filters out the service instances that this application probably cannot reach. The
 * first filter removes instances that were ejected after a connection failure. The second
 * removes instances whose members respond only to indirect probes.
 * <p>
 * A filter is skipped if it would remove every instance. Instances from other registries
 * are always kept.
 */
final class CallableInstances {

	private final Membership membership;

	private final InstanceMemberResolver memberResolver;

	private final EjectedInstances ejected;

	CallableInstances(Membership membership, InstanceMemberResolver memberResolver, EjectedInstances ejected) {
		this.membership = membership;
		this.memberResolver = memberResolver;
		this.ejected = ejected;
	}

	/**
	 * Returns the instances that the load balancer should use.
	 * @param instances all instances of a service
	 * @return the reachable instances; empty only if {@code instances} is empty
	 */
	List<ServiceInstance> of(List<ServiceInstance> instances) {
		return without(this::isIndirect, without(this.ejected::contains, instances));
	}

	private boolean isIndirect(ServiceInstance instance) {
		MemberUri uri = Objects.requireNonNull(this.memberResolver.resolve(instance));
		return this.membership.member(uri).map(Member::via).isPresent();
	}

	private List<ServiceInstance> without(Predicate<ServiceInstance> unwanted, List<ServiceInstance> instances) {
		List<ServiceInstance> others = instances.stream()
			.filter((instance) -> this.memberResolver.resolve(instance) == null || !unwanted.test(instance))
			.toList();
		return others.isEmpty() ? instances : others;
	}

}
