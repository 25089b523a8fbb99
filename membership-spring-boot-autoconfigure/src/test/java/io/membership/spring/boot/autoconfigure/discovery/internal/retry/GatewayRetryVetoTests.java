package io.membership.spring.boot.autoconfigure.discovery.internal.retry;

import java.net.ConnectException;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.DefaultRequest;
import org.springframework.cloud.client.loadbalancer.DefaultResponse;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.web.server.ResponseStatusException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

/**
 * Tests for {@link GatewayRetryVeto}, with the attribute in which each gateway has its
 * route.
 */
@ParameterizedClass
@ValueSource(strings = { "org.springframework.cloud.gateway.support.ServerWebExchangeUtils.gatewayRoute",
		"GatewayServerMvc.gatewayRouteId" })
class GatewayRetryVetoTests {

	private final SimulatedService service = new SimulatedService("a", "b");

	private final GatewayRetryVeto veto = new GatewayRetryVeto(this.service.rule);

	private final Map<String, Object> attributes = new ConcurrentHashMap<>();

	private final String routeAttribute;

	GatewayRetryVetoTests(String routeAttribute) {
		this.routeAttribute = routeAttribute;
	}

	@BeforeEach
	void route() {
		this.attributes.put(this.routeAttribute, "orders-get");
		if (this.routeAttribute.startsWith("GatewayServerMvc")) {
			this.attributes.put("GatewayServerMvc.gatewayAttributes", new HashMap<>());
		}
	}

	@Test
	void attemptAfterTheTimeoutsOfTwoInstancesEndsWith504() {
		timeOutOnBothInstances();
		assertThat(this.service.withheld).as("a route may have no Retry filter").isEmpty();
		assertThatExceptionOfType(ResponseStatusException.class).isThrownBy(() -> this.veto.onStart(request("/orders")))
			.withNoCause()
			.extracting(ResponseStatusException::getStatusCode)
			.isEqualTo(HttpStatus.GATEWAY_TIMEOUT);
		assertThat(this.service.withheld).containsExactly("orders");
	}

	@Test
	void attemptAfterFailedConnectionsBegins() {
		fail("a", new ConnectException());
		fail("b", new ConnectException());
		assertThatNoException().isThrownBy(() -> this.veto.onStart(request("/orders")));
	}

	@Test
	void retryThatReturnsAfterAStatusOfAnotherInstanceEndsNoRetries() {
		fail("a", new TimeoutException());
		respond("b");
		fail("a", new TimeoutException());
		assertThatNoException().isThrownBy(() -> this.veto.onStart(request("/orders")));
	}

	@Test
	void fallbackToAnotherPathBegins() {
		timeOutOnBothInstances();
		assertThatNoException().isThrownBy(() -> this.veto.onStart(request("/fallback")));
	}

	@Test
	void fallbackToAnotherRouteWithTheSamePathBegins() {
		timeOutOnBothInstances();
		this.attributes.put(this.routeAttribute, "backup");
		assertThatNoException().isThrownBy(() -> this.veto.onStart(request("/orders")));
	}

	@Test
	void attemptAfterTheLossOfAHostBegins() {
		Request<Object> request = request("/orders");
		Response<ServiceInstance> response = new DefaultResponse(SimulatedService.instance("a"));
		this.veto.onStartRequest(request, response);
		this.service.remove("a");
		this.veto.onComplete(
				new CompletionContext<>(CompletionContext.Status.FAILED, new TimeoutException(), request, response));
		assertThatNoException().isThrownBy(() -> this.veto.onStart(request("/orders")));
	}

	private void timeOutOnBothInstances() {
		fail("a", new TimeoutException());
		fail("b", new TimeoutException());
	}

	private void fail(String host, Throwable failure) {
		Request<Object> request = request("/orders");
		Response<ServiceInstance> response = new DefaultResponse(SimulatedService.instance(host));
		this.veto.onStart(request);
		this.veto.onStartRequest(request, response);
		this.veto.onComplete(new CompletionContext<>(CompletionContext.Status.FAILED, failure, request, response));
	}

	private void respond(String host) {
		Request<Object> request = request("/orders");
		Response<ServiceInstance> response = new DefaultResponse(SimulatedService.instance(host));
		this.service.choose(host);
		this.veto.onStart(request);
		this.veto.onStartRequest(request, response);
		this.veto.onComplete(new CompletionContext<>(CompletionContext.Status.SUCCESS, request, response));
	}

	private Request<Object> request(String path) {
		return new DefaultRequest<>(new RequestDataContext(new RequestData(HttpMethod.GET,
				URI.create("http://gateway" + path), new HttpHeaders(), null, this.attributes)));
	}

}
