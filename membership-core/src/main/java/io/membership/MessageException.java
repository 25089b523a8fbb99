package io.membership;

import org.jspecify.annotations.Nullable;

/** Reports that a message was not accepted, or that a request got no reply. */
public class MessageException extends MembershipException {

	private static final long serialVersionUID = 1L;

	/** The reason for the failure. */
	private final MessageFailure reason;

	/**
	 * Creates an exception.
	 * @param reason the reason for the failure
	 * @param message the detail message
	 */
	public MessageException(MessageFailure reason, String message) {
		this(reason, message, null);
	}

	/**
	 * Creates an exception with a cause.
	 * @param reason the reason for the failure
	 * @param message the detail message
	 * @param cause the cause, or {@code null}
	 */
	public MessageException(MessageFailure reason, String message, @Nullable Throwable cause) {
		super(message, cause);
		this.reason = reason;
	}

	/**
	 * Returns the reason for the failure.
	 * @return the reason
	 */
	public MessageFailure reason() {
		return this.reason;
	}

}
