package io.membership.spring.boot.autoconfigure.discovery.internal.balancing;

import java.util.List;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

/**
 * Reports, for the dashboard, how this application's load balancer distributes calls
 * among the instances of each service.
 */
public interface LoadBalancerShareReporter {

	/**
	 * Returns whether the application has configured a load balancing policy.
	 * @return {@code false} if there will never be anything to report
	 */
	boolean isEnabled();

	/**
	 * Returns the services that have been called through the load balancing policy.
	 * @return the sorted service ids
	 */
	List<String> services();

	/**
	 * Returns the current share of each instance of a service.
	 * @param service a service id, which may be untrusted input
	 * @return the shares, or an empty list if the id is not in {@link #services()}
	 */
	CompletableFuture<List<InstanceShare>> sharesOf(String service);

	/**
	 * The share of the traffic that one instance receives. A call may carry an affinity
	 * key, such as a customer ID. All calls with the same key go to the same instance.
	 *
	 * @param instance the instance's member URI, or its address
	 * @param calls this instance's share of the calls that carry no affinity key, from 0
	 * to 1
	 * @param keys this instance's share of the affinity keys, or {@code null} if calls
	 * carry no keys
	 * @param reason a human-readable explanation of the share
	 */
	record InstanceShare(String instance, double calls, @Nullable Double keys, String reason) {
	}

}
