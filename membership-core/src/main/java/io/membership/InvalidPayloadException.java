package io.membership;

/**
 * Thrown if a member's metadata (payload) or a published event contains an unsupported
 * value or does not fit in one packet.
 */
public final class InvalidPayloadException extends IllegalArgumentException {

	private static final long serialVersionUID = 1L;

	/**
	 * Creates an exception.
	 * @param message the detail message, which may name the entry but must not contain
	 * its value
	 */
	public InvalidPayloadException(String message) {
		super(message);
	}

}
