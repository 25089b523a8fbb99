package io.membership.swim.state;

/**
 * The outcome of an attempt to send a message.
 */
public enum SendResult {

	/**
	 * The message was sent, or will be sent once the recipient's host name is resolved.
	 */
	SENT(""),

	/** The recipient's host name cannot be resolved. */
	UNRESOLVABLE("the host name does not resolve"),

	/** The operating system rejected the packet. */
	FAILED("the network rejected the packet"),

	/** The message exceeds the maximum packet size. */
	TOO_LARGE("the packet would be too large");

	private final String reason;

	SendResult(String reason) {
		this.reason = reason;
	}

	/**
	 * Returns why the message was not sent.
	 * @return a readable reason, empty for {@link #SENT}
	 */
	public String reason() {
		return this.reason;
	}

}
