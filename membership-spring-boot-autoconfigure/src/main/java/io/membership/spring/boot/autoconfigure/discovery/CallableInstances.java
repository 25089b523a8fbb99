package io.membership.spring.boot.autoconfigure.discovery;

import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

import io.membership.Member;
import io.membership.MemberUri;
import io.membership.Membership;

import org.springframework.cloud.client.ServiceInstance;

/**
 * Chooses, among the instances of a service, those that this application can call: not
 * those that it failed to reach a moment ago, and not those whose members answer only
 * through others. If that leaves nobody, it does not count. Instances of other registries
 * always stay.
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
	 * Chooses instances.
	 * @param instances all instances of a service
	 * @return some of them, or all; none only if there are none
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
