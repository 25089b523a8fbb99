package io.membership.spring.boot.autoconfigure.balance;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

import io.membership.Member;
import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.discovery.MembershipServiceInstance;
import org.jspecify.annotations.Nullable;

import org.springframework.cloud.client.ServiceInstance;

/**
 * An instance that may be chosen.
 *
 * @param instance the instance
 * @param member its member, or {@code null} if it is of another registry, or not known
 * yet
 * @param weight how much load it takes when it is warm, 1 or more
 */
record Callee(ServiceInstance instance, @Nullable Member member, int weight) {

	/**
	 * Reads a list of the load balancer. One that Spring Cloud has weighed already
	 * repeats each instance as often as it counts.
	 */
	static List<Callee> of(List<ServiceInstance> instances, Membership membership) {
		Map<ServiceInstance, Integer> counts = new LinkedHashMap<>();
		instances.forEach((instance) -> counts.merge(instance, 1, Integer::sum));
		boolean isWeighed = counts.size() < instances.size();
		List<Callee> callees = new ArrayList<>();
		counts.forEach((instance, count) -> {
			Member member = (instance instanceof MembershipServiceInstance ours)
					? membership.member(ours.getMemberUri()).orElse(null) : null;
			callees.add(new Callee(instance, member, isWeighed ? count : statedWeight(instance)));
		});
		return callees;
	}

	/** As Spring Cloud reads it: what is no positive integer is 1. */
	static int statedWeight(ServiceInstance instance) {
		try {
			return Math.max(1, Integer.parseInt(metadata(instance, "weight", "1")));
		}
		catch (NumberFormatException ex) {
			return 1;
		}
	}

	/** Returns what all callers know an instance by. */
	static String name(ServiceInstance instance) {
		return (instance instanceof MembershipServiceInstance ours) ? ours.getInstanceId()
				: instance.getHost() + ":" + instance.getPort();
	}

	/** Returns the zone in lower case, which Spring Cloud ignores too; empty for none. */
	String zone() {
		return metadata(this.instance, MembershipServiceInstance.ZONE, "").toLowerCase(Locale.ROOT);
	}

	private static String metadata(ServiceInstance instance, String name, String usual) {
		Map<String, String> metadata = instance.getMetadata();
		return Objects.requireNonNullElse((metadata != null) ? metadata.get(name) : null, usual);
	}

}
