package io.membership.wire;

/** Thrown if MessagePack input is truncated or malformed, or has an unexpected type. */
final class MessagePackException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	MessagePackException(String message) {
		super(message);
	}

}
