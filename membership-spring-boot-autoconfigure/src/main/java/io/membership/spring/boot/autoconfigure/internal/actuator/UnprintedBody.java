package io.membership.spring.boot.autoconfigure.internal.actuator;

import java.util.LinkedHashMap;
import java.util.Map;

import org.springframework.core.MethodParameter;

/**
 * What was sent to an operation of an actuator endpoint, with a key. The text form hides
 * the key, because Spring writes it to the log at the level debug.
 */
final class UnprintedBody extends LinkedHashMap<Object, Object> {

	private static final long serialVersionUID = 1L;

	private static final String KEY = "key";

	private UnprintedBody(Map<?, ?> body) {
		super(body);
	}

	/** Tells whether a parameter takes what is sent to an operation. */
	static boolean isFor(MethodParameter parameter) {
		String handler = parameter.getContainingClass().getName();
		return handler.startsWith("org.springframework.boot.") && handler.contains(".actuate.");
	}

	/** Returns the same body, with another text form if there is a key in it. */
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
