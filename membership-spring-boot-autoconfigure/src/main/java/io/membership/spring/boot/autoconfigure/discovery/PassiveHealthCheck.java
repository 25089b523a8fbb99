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
 * Learns from the calls of this application: an instance that cannot be reached is not
 * called for a while, and its member is probed at once.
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
		// Nobody is chosen yet
	}

	@Override
	public void onStartRequest(Request<Object> request, Response<ServiceInstance> response) {
		instances(response).forEach((instance) -> pause(instance, this.ejected.called(instance)));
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
			logger.info("A call reached {} again", instance);
			this.eviction.evict(instance.getServiceId(), Duration.ZERO);
		}
	}

	private void failed(ServiceInstance instance, @Nullable Throwable error) {
		this.membership.doubt(Objects.requireNonNull(this.memberResolver.resolve(instance)));
		Duration pause = this.ejected.failed(instance);
		if (pause != null) {
			logger.info("A call did not reach {}, which is left out for a while: {}", instance, String.valueOf(error));
			pause(instance, pause);
		}
	}

	private void pause(ServiceInstance instance, @Nullable Duration pause) {
		if (pause != null) {
			this.eviction.evict(instance.getServiceId(), pause);
		}
	}

	/**
	 * Returns the instance that was called. Some callers wrap it, and another registry
	 * may have it too, so it is recognized by where it is.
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
