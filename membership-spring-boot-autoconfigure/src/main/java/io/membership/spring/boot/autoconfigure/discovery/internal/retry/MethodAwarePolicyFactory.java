package io.membership.spring.boot.autoconfigure.discovery.internal.retry;

import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerRetryPolicy;

/**
 * Marks this library's retry policies for {@code WebClient}. Unlike Spring Cloud's
 * policy, they do not repeat a {@code POST} whose connection has broken, unless the
 * application has asked for that.
 */
public interface MethodAwarePolicyFactory extends LoadBalancerRetryPolicy.Factory {

}
