package io.membership.spring.boot.autoconfigure.discovery.internal.retry;

import io.membership.spring.boot.autoconfigure.discovery.internal.calls.ServerAddress;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.LoadBalancerLifecycle;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.Response;

/**
 * Tells the {@link RetryRule} which instances the load balancer chooses, for any client.
 */
final class InstanceChoiceRecorder implements LoadBalancerLifecycle<Object, Object, ServiceInstance> {

	private final RetryRule rule;

	InstanceChoiceRecorder(RetryRule rule) {
		this.rule = rule;
	}

	@Override
	public void onStart(Request<Object> request) {
		// No instance has been chosen yet
	}

	@Override
	public void onStartRequest(Request<Object> request, Response<ServiceInstance> response) {
		ServiceInstance instance = response.getServer();
		if (instance != null) {
			this.rule.recordChoice(ServerAddress.of(instance));
		}
	}

	@Override
	public void onComplete(CompletionContext<Object, ServiceInstance, Object> report) {
		// The policy of each client reports the failures
	}

}
