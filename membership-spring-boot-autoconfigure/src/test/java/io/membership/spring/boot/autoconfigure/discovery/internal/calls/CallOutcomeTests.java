package io.membership.spring.boot.autoconfigure.discovery.internal.calls;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.Set;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.DefaultRequest;
import org.springframework.cloud.client.loadbalancer.ResponseData;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.web.servlet.function.ServerResponse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

/** Tests for {@link CallOutcome}. */
class CallOutcomeTests {

	@ParameterizedTest
	@CsvSource({ "101, SUCCESS", "200, SUCCESS", "304, SUCCESS", "302, REJECTION", "401, REJECTION", "404, REJECTION",
			"429, REJECTION", "500, REJECTION", "408, FAILURE", "503, FAILURE" })
	void statusDecidesWithEveryTypeOfResponse(int status, CallOutcome expected) {
		assertThat(outcomeOf(new ResponseData(HttpStatusCode.valueOf(status), new HttpHeaders(), null, null)))
			.isEqualTo(expected);
		assertThat(outcomeOf(ServerResponse.status(status).build())).isEqualTo(expected);
	}

	@Test
	void responseWhoseStatusCouldNotBeReadIsAFailure() {
		assertThat(outcomeOf(mock(ClientHttpResponse.class))).isEqualTo(CallOutcome.FAILURE);
	}

	@Test
	void resultOfAnotherClientIsUnknown() {
		assertThat(outcomeOf("result")).isEqualTo(CallOutcome.UNKNOWN);
	}

	@Test
	void exceptionIsAFailureUnlessTheThreadWasInterrupted() {
		assertThat(outcomeOfError(new SocketTimeoutException())).isEqualTo(CallOutcome.FAILURE);
		assertThat(outcomeOfError(new IOException(new InterruptedException()))).isEqualTo(CallOutcome.CANCELLED);
		Thread.currentThread().interrupt();
		CallOutcome interrupted = outcomeOfError(new IOException());
		assertThat(Thread.interrupted()).isTrue();
		assertThat(interrupted).isEqualTo(CallOutcome.CANCELLED);
	}

	private static CallOutcome outcomeOf(Object response) {
		return CallOutcome.of(
				new CompletionContext<>(CompletionContext.Status.SUCCESS, null, new DefaultRequest<>(), null, response),
				Set.of(408, 503));
	}

	private static CallOutcome outcomeOfError(Throwable error) {
		return CallOutcome.of(
				new CompletionContext<>(CompletionContext.Status.FAILED, error, new DefaultRequest<>(), null, null),
				Set.of());
	}

}
