package io.membership.spring.boot.autoconfigure.discovery.internal.balancing;

import java.util.ArrayList;
import java.util.List;

import io.membership.spring.boot.autoconfigure.discovery.internal.calls.ServerAddress;

import org.springframework.cloud.client.ServiceInstance;

/**
 * The instances to which one call has already been sent. Thread-safe.
 */
final class CallAttempts {

	/** The addresses in the order of their attempts. */
	private final List<ServerAddress> tried = new ArrayList<>(2);

	synchronized void record(ServiceInstance instance) {
		ServerAddress address = ServerAddress.of(instance);
		this.tried.remove(address);
		this.tried.add(address);
	}

	/**
	 * Returns the instances that the call has not tried yet. If it has tried them all,
	 * returns those whose attempt is the oldest.
	 */
	synchronized List<ServiceInstance> selectUntried(List<ServiceInstance> instances) {
		for (int oldest = 0; oldest < this.tried.size(); oldest++) {
			List<ServerAddress> avoided = this.tried.subList(oldest, this.tried.size());
			List<ServiceInstance> remaining = instances.stream()
				.filter((instance) -> !avoided.contains(ServerAddress.of(instance)))
				.toList();
			if (!remaining.isEmpty()) {
				return remaining;
			}
		}
		return instances;
	}

}
