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
 * A service instance that the load balancer may choose, with its member and weight.
 *
 * @param instance the instance
 * @param member the instance's member, or {@code null} if the instance is from another
 * registry or the member is not known yet
 * @param weight the instance's share of the load relative to other instances, at least 1.
 * It does not include the reduction for a newly started instance.
 */
record WeightedInstance(ServiceInstance instance, @Nullable Member member, int weight) {

	/**
	 * Converts the load balancer's instance list to weighted instances. Spring Cloud may
	 * already have applied weights by repeating instances in the list. In that case, an
	 * instance's weight is its number of occurrences. Otherwise, the weight comes from
	 * the instance's metadata.
	 */
	static List<WeightedInstance> of(List<ServiceInstance> instances, Membership membership) {
		Map<ServiceInstance, Integer> counts = new LinkedHashMap<>();
		instances.forEach((instance) -> counts.merge(instance, 1, Integer::sum));
		boolean isWeighted = counts.size() < instances.size();
		List<WeightedInstance> candidates = new ArrayList<>();
		counts.forEach((instance, count) -> {
			Member member = (instance instanceof MembershipServiceInstance memberInstance)
					? membership.member(memberInstance.getMemberUri()).orElse(null) : null;
			candidates.add(new WeightedInstance(instance, member, isWeighted ? count : metadataWeight(instance)));
		});
		return candidates;
	}

	/**
	 * Reads the {@code weight} metadata as Spring Cloud does: any value that is not a
	 * positive integer counts as 1.
	 */
	static int metadataWeight(ServiceInstance instance) {
		try {
			return Math.max(1, Integer.parseInt(metadata(instance, "weight", "1")));
		}
		catch (NumberFormatException ex) {
			return 1;
		}
	}

	/**
	 * Returns an identifier for the instance. All calling applications compute the same
	 * identifier.
	 */
	static String name(ServiceInstance instance) {
		return (instance instanceof MembershipServiceInstance memberInstance) ? memberInstance.getInstanceId()
				: instance.getHost() + ":" + instance.getPort();
	}

	/**
	 * Returns the zone, or an empty string if there is none. The zone is in lower case
	 * because Spring Cloud compares zones case-insensitively.
	 */
	String zone() {
		return metadata(this.instance, MembershipServiceInstance.ZONE, "").toLowerCase(Locale.ROOT);
	}

	private static String metadata(ServiceInstance instance, String name, String defaultValue) {
		Map<String, String> metadata = instance.getMetadata();
		return Objects.requireNonNullElse((metadata != null) ? metadata.get(name) : null, defaultValue);
	}

}
