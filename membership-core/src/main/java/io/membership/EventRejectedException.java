package io.membership;

/**
 * Thrown by {@link Membership#publish} if the node cannot publish an event, for example
 * because it is not running or too many events are waiting. No member receives the event.
 */
public final class EventRejectedException extends MembershipException {

	private static final long serialVersionUID = 1L;

	/**
	 * Creates an exception.
	 * @param message the detail message
	 */
	public EventRejectedException(String message) {
		super(message, null);
	}

}
