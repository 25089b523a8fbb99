package io.membership.spring.boot.autoconfigure.discovery.internal.balancing;

import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.membership.spring.boot.autoconfigure.discovery.internal.calls.CallTracker;
import org.junit.jupiter.api.Test;

import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.DefaultRequest;
import org.springframework.cloud.client.loadbalancer.DefaultResponse;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.client.loadbalancer.RetryableRequestContext;
import org.springframework.http.HttpMethod;
import org.springframework.mock.http.client.MockClientHttpRequest;
import org.springframework.web.reactive.function.client.ClientRequest;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that the retries of a call avoid its earlier instances. The tests with real
 * clients and gateways are in the module {@code membership-neighbours-test}.
 */
class CallAttemptTrackerTests {

	private final ServiceInstance a = instance("a");

	private final ServiceInstance b = instance("b");

	private final ServiceInstance c = instance("c");

	private final CallAttemptTracker tracker = new CallAttemptTracker();

	private final RequestData call = new RequestData(new MockClientHttpRequest());

	@Test
	void firstAttemptMayUseEveryInstance() {
		assertThat(this.tracker.earlierAttempts(attempt(this.call, null))).isNull();
		assertThat(this.tracker.earlierAttempts(null)).isNull();
	}

	@Test
	void retryAvoidsEveryOccurrenceInAWeightedList() {
		assertThat(
				this.tracker.earlierAttempts(attempt(this.call, this.a)).selectUntried(List.of(this.a, this.b, this.a)))
			.containsExactly(this.b);
	}

	@Test
	void retriesTryEveryInstanceAndThenStartAgainWithTheOldest() {
		assertThat(candidatesAfter(this.call, this.b)).containsExactly(this.a, this.c);
		assertThat(candidatesAfter(this.call, this.a)).containsExactly(this.c);
		assertThat(candidatesAfter(this.call, this.c)).containsExactly(this.b);
		assertThat(candidatesAfter(this.call, this.b)).containsExactly(this.a);
	}

	@Test
	void onlyInstanceIsTriedAgain() {
		assertThat(this.tracker.earlierAttempts(attempt(this.call, this.a)).selectUntried(List.of(this.a)))
			.containsExactly(this.a);
	}

	@Test
	void equalCallsDoNotShareTheirAttempts() {
		RequestData equalCall = new RequestData(new MockClientHttpRequest());
		assertThat(equalCall).isEqualTo(this.call);
		candidatesAfter(this.call, this.a);
		assertThat(candidatesAfter(equalCall, this.b)).containsExactly(this.a, this.c);
	}

	@Test
	void repetitionOfReactiveFailoverAvoidsTheFailedInstance() {
		RequestData repeated = new RequestData(ClientRequest.create(HttpMethod.GET, URI.create("http://orders"))
			.attribute(CallTracker.FAILED_INSTANCE, this.a)
			.build());
		assertThat(this.tracker.earlierAttempts(new DefaultRequest<>(new RequestDataContext(repeated)))
			.selectUntried(List.of(this.a, this.b))).containsExactly(this.b);
	}

	@Test
	void retryOfAGatewayAvoidsTheInstancesThatItHasCalled() {
		Map<String, Object> attributes = Map.of("GatewayServerMvc.gatewayAttributes", new HashMap<>());
		Request<Object> request = new DefaultRequest<>(
				new RequestDataContext(new RequestData(HttpMethod.GET, URI.create("/"), null, null, attributes)));
		this.tracker.onStartRequest(request, new DefaultResponse(this.a));
		this.tracker.onStartRequest(request, new DefaultResponse(this.c));
		assertThat(this.tracker.earlierAttempts(request).selectUntried(List.of(this.a, this.b, this.c)))
			.containsExactly(this.b);
	}

	private List<ServiceInstance> candidatesAfter(RequestData request, ServiceInstance previous) {
		return this.tracker.earlierAttempts(attempt(request, previous)).selectUntried(List.of(this.a, this.b, this.c));
	}

	private static Request<?> attempt(RequestData request, ServiceInstance previous) {
		return new DefaultRequest<>(new RetryableRequestContext(previous, request));
	}

	private static ServiceInstance instance(String host) {
		return new DefaultServiceInstance(host, "orders", host, 80, false);
	}

}
