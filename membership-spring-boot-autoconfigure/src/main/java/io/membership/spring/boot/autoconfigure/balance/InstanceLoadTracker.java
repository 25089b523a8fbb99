package io.membership.spring.boot.autoconfigure.balance;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.membership.spring.boot.autoconfigure.internal.discovery.loadbalancer.CallOutcomes;
import org.jspecify.annotations.Nullable;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.LoadBalancerLifecycle;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.client.loadbalancer.TimedRequestContext;

/**
 * Maintains the {@link InstanceLoad} of each instance from the start and the end of
 * load-balanced calls. It tracks only instances that a {@link LeastBusyChooser} has asked
 * for. Thread-safe.
 */
final class InstanceLoadTracker implements LoadBalancerLifecycle<Object, Object, ServiceInstance> {

	private static final Duration FORGET_AFTER = Duration.ofMinutes(10);

	/** The statuses with which an instance can reject a call quickly. */
	private static final Set<Integer> FAILURE_STATUSES = IntStream.concat(IntStream.of(429), IntStream.range(500, 600))
		.boxed()
		.collect(Collectors.toUnmodifiableSet());

	private final Map<ServerAddress, InstanceLoad> loads = new ConcurrentHashMap<>();

	private final LongSupplier nanoTime;

	/**
	 * Creates a tracker.
	 * @param nanoTime the clock. In production, it must be {@link System#nanoTime()},
	 * because Spring Cloud's metrics store that time in the same field of a request.
	 */
	InstanceLoadTracker(LongSupplier nanoTime) {
		this.nanoTime = nanoTime;
	}

	long nanoTime() {
		return this.nanoTime.getAsLong();
	}

	/** Returns the load of each instance, and starts tracking unknown instances. */
	InstanceLoad[] loadsOf(List<WeightedInstance> candidates) {
		long now = nanoTime();
		this.loads.values().removeIf((load) -> load.isUnusedFor(FORGET_AFTER, now));
		return candidates.stream()
			.map((candidate) -> this.loads.computeIfAbsent(ServerAddress.of(candidate.instance()),
					(address) -> new InstanceLoad(now)))
			.toArray(InstanceLoad[]::new);
	}

	@Override
	public void onStart(Request<Object> request) {
		// No instance has been chosen yet
	}

	@Override
	public void onStartRequest(Request<Object> request, Response<ServiceInstance> response) {
		InstanceLoad load = loadOf(response);
		if (load != null && request.getContext() instanceof TimedRequestContext context) {
			long now = nanoTime();
			context.setRequestStartTime(now);
			load.onCallStart(now);
		}
	}

	@Override
	public void onComplete(CompletionContext<Object, ServiceInstance, Object> call) {
		InstanceLoad load = loadOf(call.getLoadBalancerResponse());
		Request<Object> request = call.getLoadBalancerRequest();
		if (load != null && request != null && request.getContext() instanceof TimedRequestContext context
				&& context.getRequestStartTime() != 0) {
			load.onCallEnd(context.getRequestStartTime(), nanoTime(), CallOutcomes.isFailure(call, FAILURE_STATUSES));
		}
	}

	private @Nullable InstanceLoad loadOf(@Nullable Response<ServiceInstance> response) {
		ServiceInstance instance = (response != null && !this.loads.isEmpty()) ? response.getServer() : null;
		return (instance != null) ? this.loads.get(ServerAddress.of(instance)) : null;
	}

}
