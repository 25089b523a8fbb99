package io.membership.spring.boot.autoconfigure.internal.discovery.loadbalancer;

import java.util.Set;

import org.jspecify.annotations.Nullable;

import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.ResponseData;
import org.springframework.http.HttpStatusCode;
import org.springframework.util.ClassUtils;
import org.springframework.web.servlet.function.ServerResponse;

/**
 * Decides whether a load-balanced call has failed, whichever client made it.
 */
public final class CallOutcomes {

	private static final boolean WEB_MVC_PRESENT = ClassUtils
		.isPresent("org.springframework.web.servlet.function.ServerResponse", CallOutcomes.class.getClassLoader());

	private CallOutcomes() {
	}

	/**
	 * Returns whether a call ended with an exception or with one of the given HTTP status
	 * codes.
	 */
	public static boolean isFailure(CompletionContext<?, ?, ?> call, Set<Integer> failureStatuses) {
		HttpStatusCode status = status(call.getClientResponse());
		return call.status() == CompletionContext.Status.FAILED
				|| (status != null && failureStatuses.contains(status.value()));
	}

	private static @Nullable HttpStatusCode status(@Nullable Object response) {
		if (response instanceof ResponseData data) {
			return data.getHttpStatus();
		}
		return WEB_MVC_PRESENT ? WebMvcGateway.status(response) : null;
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
