package io.membership.spring.boot.autoconfigure.discovery.internal.index;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

import io.membership.MemberUri;
import org.jspecify.annotations.Nullable;

import org.springframework.cloud.client.ServiceInstance;

/**
 * The instances that are better than none: those whose member is suspect, or whose health
 * group is down. The indexes also contain the regular instances, so an instance that
 * becomes doubtful is never missing from all of them. Thread-safe for readers.
 */
public final class DoubtfulInstances {

	private final ServiceIndex healthy = new ServiceIndex();

	private final ServiceIndex all = new ServiceIndex();

	/**
	 * Returns the suspect instances if there are any, because most suspicions are
	 * refuted.
	 */
	List<ServiceInstance> find(Function<ServiceIndex, List<ServiceInstance>> query) {
		List<ServiceInstance> suspects = query.apply(this.healthy);
		return suspects.isEmpty() ? query.apply(this.all) : suspects;
	}

	/** Updates the instance of one member, and returns the services that have changed. */
	Set<String> update(MemberUri uri, @Nullable ServiceInstance instance, boolean isHealthy) {
		Set<String> changed = new HashSet<>(this.all.update(uri, instance));
		changed.addAll(this.healthy.update(uri, isHealthy ? instance : null));
		return changed;
	}

	Set<String> replaceAll(Map<MemberUri, ServiceInstance> instances,
			Map<MemberUri, ServiceInstance> healthyInstances) {
		Set<String> changed = new HashSet<>(this.all.replaceAll(instances));
		changed.addAll(this.healthy.replaceAll(healthyInstances));
		return changed;
	}

}
