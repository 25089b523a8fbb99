package io.membership.spring.boot.autoconfigure.bus;

import java.util.Map;

import io.membership.EventRejectedException;
import io.membership.support.LogThrottle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;

/**
 * Adds the reason to the HTTP response when the cluster rejects an event from a bus
 * endpoint. Spring Boot's default error response omits the reason. This advice does not
 * apply to the application's controllers.
 */
@ControllerAdvice(basePackages = { "org.springframework.boot", "org.springframework.cloud" })
@Order(Ordered.HIGHEST_PRECEDENCE)
final class BusEndpointExceptionHandler {

	private static final Logger logger = LoggerFactory.getLogger(BusEndpointExceptionHandler.class);

	private final LogThrottle.PerKey warnings = LogThrottle.perKey(logger);

	@ExceptionHandler({ MembershipBusBridge.BusDeliveryException.class, EventRejectedException.class })
	ResponseEntity<Map<String, Object>> handleRejection(RuntimeException rejection) {
		String reason = String.valueOf(rejection.getMessage());
		this.warnings.of(rejection).warn("A Spring Cloud Bus request failed: {}", reason);
		HttpStatus status = HttpStatus.INTERNAL_SERVER_ERROR;
		return ResponseEntity.status(status)
			.contentType(MediaType.APPLICATION_JSON)
			.body(Map.of("status", status.value(), "error", status.getReasonPhrase(), "message", reason));
	}

}
