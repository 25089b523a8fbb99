package io.membership.spring.boot.autoconfigure.discovery;

import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;

import io.membership.Membership;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.CompletionContext.Status;
import org.springframework.cloud.client.loadbalancer.LoadBalancerLifecycle;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.Response;

/**
 * Detects unreachable instances from the outcome of load-balanced calls. After a
 * connection failure, this class ejects the instance temporarily and asks the failure
 * detector to probe its member immediately.
 */
final class PassiveHealthCheck implements LoadBalancerLifecycle<Object, Object, ServiceInstance> {

	private static final Logger logger = LoggerFactory.getLogger(PassiveHealthCheck.class);

	private final Membership membership;

	private final InstanceMemberResolver memberResolver;

	private final ServiceIndex index;

	private final EjectedInstances ejected;

	private final LoadBalancerCacheEviction eviction;

	PassiveHealthCheck(Membership membership, InstanceMemberResolver memberResolver, ServiceIndex index,
			EjectedInstances ejected, LoadBalancerCacheEviction eviction) {
		this.membership = membership;
		this.memberResolver = memberResolver;
		this.index = index;
		this.ejected = ejected;
		this.eviction = eviction;
	}

	@Override
	public void onStart(Request<Object> request) {
		// No instance has been chosen yet
	}

	@Override
	public void onStartRequest(Request<Object> request, Response<ServiceInstance> response) {
		instances(response).forEach((instance) -> evictIfEjected(instance, this.ejected.called(instance)));
	}

	@Override
	public void onComplete(CompletionContext<Object, ServiceInstance, Object> call) {
		if (call.status() == Status.SUCCESS) {
			instances(call.getLoadBalancerResponse()).forEach(this::reached);
		}
		else if (call.status() == Status.FAILED && ConnectFailure.isCauseOf(call.getThrowable())) {
			instances(call.getLoadBalancerResponse()).forEach((instance) -> failed(instance, call.getThrowable()));
		}
	}

	private void reached(ServiceInstance instance) {
		if (this.ejected.reached(instance)) {
			logger.info("Restored {} to load balancing after a successful call", instance);
			this.eviction.evict(instance.getServiceId(), Duration.ZERO);
		}
	}

	private void failed(ServiceInstance instance, @Nullable Throwable error) {
		this.membership.doubt(Objects.requireNonNull(this.memberResolver.resolve(instance)));
		Duration pause = this.ejected.failed(instance);
		if (pause != null) {
			logger.info("Temporarily ejected {} from load balancing after a connection failure: {}", instance,
					String.valueOf(error));
			evictIfEjected(instance, pause);
		}
	}

	private void evictIfEjected(ServiceInstance instance, @Nullable Duration pause) {
		if (pause != null) {
			this.eviction.evict(instance.getServiceId(), pause);
		}
	}

	/**
	 * Returns the indexed instances that match the called instance. Some clients wrap the
	 * instance, and another registry may list it too, so unknown types are matched by
	 * host and port.
	 */
	private Stream<ServiceInstance> instances(@Nullable Response<ServiceInstance> response) {
		ServiceInstance called = (response != null) ? response.getServer() : null;
		if (called == null) {
			return Stream.empty();
		}
		if (this.memberResolver.resolve(called) != null) {
			return Stream.of(called);
		}
		return this.index.instances(called.getServiceId())
			.stream()
			.filter((instance) -> instance.getPort() == called.getPort()
					&& instance.getHost().equals(called.getHost()));
	}

}
