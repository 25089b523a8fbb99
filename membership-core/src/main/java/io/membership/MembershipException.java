package io.membership;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if a node operation fails because of the runtime environment, such as an
 * unavailable port or address, and not because of a programming error.
 */
public class MembershipException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	/**
	 * Creates an exception.
	 * @param message the detail message
	 * @param cause the cause, or {@code null}
	 */
	public MembershipException(String message, @Nullable Throwable cause) {
		super(message, cause);
	}

}
