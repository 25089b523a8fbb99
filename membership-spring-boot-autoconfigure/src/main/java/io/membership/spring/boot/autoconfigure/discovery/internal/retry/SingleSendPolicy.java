package io.membership.spring.boot.autoconfigure.discovery.internal.retry;

import java.util.Set;
import java.util.function.Function;

import io.membership.spring.boot.autoconfigure.discovery.internal.ejection.ConnectFailureClassifier;
import org.jspecify.annotations.Nullable;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.LoadBalancerLifecycle;
import org.springframework.cloud.client.loadbalancer.LoadBalancerProperties;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerRetryPolicy;
import org.springframework.cloud.client.loadbalancer.reactive.RetryableExchangeFilterFunctionLoadBalancerRetryPolicy;
import org.springframework.http.HttpMethod;

/**
 * Keeps a {@code POST} or {@code PATCH} of a {@code WebClient} from being repeated if an
 * instance may have processed it, unless the application has asked for that. Spring
 * Cloud's policy checks the method after an error status, but not after an exception. All
 * its other decisions stay as they are.
 */
final class SingleSendPolicy extends RetryableExchangeFilterFunctionLoadBalancerRetryPolicy {

	/**
	 * The methods whose repetition can have a second effect (RFC 9110, section 9.2.2).
	 */
	private static final Set<HttpMethod> NOT_IDEMPOTENT = Set.of(HttpMethod.POST, HttpMethod.PATCH);

	private volatile boolean mustSendOnce;

	private SingleSendPolicy(LoadBalancerProperties properties) {
		super(properties);
	}

	@Override
	public boolean retryableException(Throwable ex) {
		return (!this.mustSendOnce || ConnectFailureClassifier.isConnectFailure(ex)) && super.retryableException(ex);
	}

	/**
	 * Creates the policy of each call, and tells it the call's method. Spring Cloud does
	 * not pass the request to a policy, and an exception of a filter, such as a timeout,
	 * does not have it either. But Spring Cloud reports the start of a call right after
	 * it has created the policy, on the same thread.
	 */
	static final class PolicyFactory
			implements MethodAwarePolicyFactory, LoadBalancerLifecycle<Object, Object, ServiceInstance> {

		private static final ThreadLocal<@Nullable SingleSendPolicy> STARTING = new ThreadLocal<>();

		private final Function<String, LoadBalancerProperties> properties;

		PolicyFactory(Function<String, LoadBalancerProperties> properties) {
			this.properties = properties;
		}

		@Override
		public LoadBalancerRetryPolicy apply(String service) {
			SingleSendPolicy policy = new SingleSendPolicy(this.properties.apply(service));
			STARTING.set(policy);
			return policy;
		}

		@Override
		public void onStart(Request<Object> request) {
			SingleSendPolicy policy = STARTING.get();
			STARTING.remove();
			if (policy != null && request.getContext() instanceof RequestDataContext context
					&& context.getClientRequest() != null) {
				HttpMethod method = context.getClientRequest().getHttpMethod();
				policy.mustSendOnce = NOT_IDEMPOTENT.contains(method) && !policy.canRetryOnMethod(method);
			}
		}

		@Override
		public void onStartRequest(Request<Object> request, Response<ServiceInstance> response) {
			// The method is the same for each attempt
		}

		@Override
		public void onComplete(CompletionContext<Object, ServiceInstance, Object> report) {
			// Spring Cloud asks the policy about each failure
		}

	}

}
