package io.membership.spring.boot.sharding;

import java.util.List;

import io.membership.MessageException;
import io.membership.MessageFailure;

/**
 * Reports that the application's code has thrown an exception on the owner of a key, or
 * that a write-through job could not save the call's change. The message is that
 * exception's. {@link #mayHaveRun()} is {@code false} if the owner could not load the
 * state or read the request.
 */
public final class HandlerException extends MessageException {

	private static final long serialVersionUID = 1L;

	/** The names of the thrown class and of its superclasses. */
	private final String[] types;

	/**
	 * Creates an exception.
	 * @param types the names of the thrown class and of its superclasses
	 * @param message the message of the thrown exception
	 * @param mayHaveRun whether the handler was called
	 */
	public HandlerException(List<String> types, String message, boolean mayHaveRun) {
		super(MessageFailure.RESPONDER_FAILED, message, null, mayHaveRun);
		this.types = types.toArray(String[]::new);
	}

	/**
	 * Returns whether the owner has thrown an exception of a class or one of its
	 * subclasses. Only the names are compared.
	 * @param type the class
	 * @return whether the thrown exception is an instance of it
	 */
	public boolean is(Class<? extends Throwable> type) {
		return List.of(this.types).contains(type.getName());
	}

	@Override
	@SuppressWarnings("OverrideThrowableToString") // The message stays the original one
	public String toString() {
		return (this.types.length > 0) ? getClass().getName() + ": " + this.types[0] + ": " + getMessage()
				: super.toString();
	}

}
