package io.membership.spring.boot.autoconfigure.discovery.internal.calls;

import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.ResponseData;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.util.ClassUtils;
import org.springframework.web.servlet.function.ServerResponse;

/** How a load-balanced call has ended, whichever client made it. */
public enum CallOutcome {

	/** The response has a status below 300, or 304. */
	SUCCESS,

	/**
	 * The response has another status that is not a failure status, such as a redirect to
	 * a login page.
	 */
	REJECTION,

	/**
	 * No response arrived, or it has a failure status. That includes a call that was
	 * cancelled after it had waited much longer than calls to other instances take.
	 */
	FAILURE,

	/** The caller gave up early, which says nothing about the instance. */
	CANCELLED,

	/** The call returned normally, but its client does not reveal a status. */
	UNKNOWN;

	private static final boolean WEB_PRESENT = ClassUtils
		.isPresent("org.springframework.http.client.ClientHttpResponse", CallOutcome.class.getClassLoader());

	private static final boolean WEB_MVC_PRESENT = ClassUtils
		.isPresent("org.springframework.web.servlet.function.ServerResponse", CallOutcome.class.getClassLoader());

	private static final int MAX_CAUSES = 8;

	public boolean isError() {
		return this == REJECTION || this == FAILURE;
	}

	/** Classifies Spring Cloud's report, on the thread that has completed the call. */
	static CallOutcome of(CompletionContext<?, ?, ?> report, Set<Integer> failureStatuses) {
		if (report.status() == CompletionContext.Status.FAILED) {
			return isCancellation(report.getThrowable()) ? CANCELLED : FAILURE;
		}
		HttpStatusCode status = statusOf(report);
		if (status == null) {
			// Spring Cloud reports the client's own object if reading the status has
			// failed. HttpURLConnection waits for the response to a POST only then.
			return (WEB_PRESENT && report.getClientResponse() instanceof ClientHttpResponse) ? FAILURE : UNKNOWN;
		}
		if (failureStatuses.contains(status.value())) {
			return FAILURE;
		}
		return (status.value() < 300 || status.value() == 304) ? SUCCESS : REJECTION;
	}

	/** Returns the status of the response, or {@code null} if the report has none. */
	static @Nullable HttpStatusCode statusOf(CompletionContext<?, ?, ?> report) {
		Object response = report.getClientResponse();
		if (response instanceof ResponseData data) {
			return data.getHttpStatus();
		}
		return WEB_MVC_PRESENT ? WebMvcGateway.status(response) : null;
	}

	/** A circuit breaker cancels a blocking call by interrupting its thread. */
	private static boolean isCancellation(@Nullable Throwable error) {
		return Thread.currentThread().isInterrupted() || Stream.iterate(error, Objects::nonNull, Throwable::getCause)
			.limit(MAX_CAUSES)
			.anyMatch(InterruptedException.class::isInstance);
	}

	/**
	 * Reads the response type of Spring Cloud Gateway Server Web MVC. This is a separate
	 * class so that the JVM loads it only if Web MVC is on the class path.
	 */
	private static final class WebMvcGateway {

		static @Nullable HttpStatusCode status(@Nullable Object response) {
			return (response instanceof ServerResponse serverResponse) ? serverResponse.statusCode() : null;
		}

	}

}
