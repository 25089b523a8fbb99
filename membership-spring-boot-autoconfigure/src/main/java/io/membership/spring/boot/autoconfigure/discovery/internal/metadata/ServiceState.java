package io.membership.spring.boot.autoconfigure.discovery.internal.metadata;

import org.jspecify.annotations.Nullable;

/**
 * Whether a service instance accepts traffic. The names match the statuses of Spring
 * Cloud's registries. The payload contains only the numeric code.
 */
public enum ServiceState {

	/**
	 * The instance is running but not ready: it is still starting or has withdrawn its
	 * readiness.
	 */
	REFUSING_TRAFFIC(0),

	/** The instance accepts traffic. */
	UP(1),

	/** An operator took the instance out of service, regardless of its readiness. */
	OUT_OF_SERVICE(2);

	private final int code;

	ServiceState(int code) {
		this.code = code;
	}

	int code() {
		return this.code;
	}

	/** Returns the state with the given code, or {@code null} if the code is unknown. */
	static @Nullable ServiceState ofCode(long code) {
		for (ServiceState state : values()) {
			if (state.code == code) {
				return state;
			}
		}
		return null;
	}

}
