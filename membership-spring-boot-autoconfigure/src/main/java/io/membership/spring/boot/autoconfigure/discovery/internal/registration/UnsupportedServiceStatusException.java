package io.membership.spring.boot.autoconfigure.discovery.internal.registration;

import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ResponseStatus;

/**
 * Thrown when an operator requests a service status other than {@code UP} or {@code
 * OUT_OF_SERVICE}. The {@code @ResponseStatus} annotation makes the HTTP endpoint respond
 * with 400. This class also works without Spring Web, because the JVM ignores an
 * annotation whose class is missing.
 */
@ResponseStatus(HttpStatus.BAD_REQUEST)
public final class UnsupportedServiceStatusException extends IllegalArgumentException {

	private static final long serialVersionUID = 1L;

	public UnsupportedServiceStatusException(String status) {
		super("Status '" + status
				+ "' is neither OUT_OF_SERVICE nor UP. Only the application can change its readiness.");
	}

}
