package io.membership.spring.boot.autoconfigure.internal.actuator;

import java.util.LinkedHashMap;
import java.util.Map;

import org.springframework.core.MethodParameter;

/**
 * The body of an actuator request that contains an encryption key. {@link #toString()}
 * masks the key, because Spring logs request bodies at debug level.
 */
final class UnprintedBody extends LinkedHashMap<Object, Object> {

	private static final long serialVersionUID = 1L;

	private static final String KEY = "key";

	private UnprintedBody(Map<?, ?> body) {
		super(body);
	}

	/**
	 * Returns whether a handler parameter receives the request body of an actuator
	 * operation.
	 */
	static boolean isFor(MethodParameter parameter) {
		String handler = parameter.getContainingClass().getName();
		return handler.startsWith("org.springframework.boot.") && handler.contains(".actuate.");
	}

	/** Wraps a body that contains a key, and returns any other body unchanged. */
	static Object of(Object body) {
		return (body instanceof Map<?, ?> map && map.containsKey(KEY)) ? new UnprintedBody(map) : body;
	}

	@Override
	public String toString() {
		Map<Object, Object> printed = new LinkedHashMap<>(this);
		printed.put(KEY, "******");
		return printed.toString();
	}

}
