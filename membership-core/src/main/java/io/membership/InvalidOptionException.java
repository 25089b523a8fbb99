package io.membership;

import java.util.Objects;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if a value in {@link MembershipOptions} is out of range or conflicts with
 * another option.
 */
public final class InvalidOptionException extends IllegalArgumentException {

	private static final long serialVersionUID = 1L;

	private final String option;

	private final transient @Nullable Object value;

	private final String reason;

	/**
	 * Creates an exception.
	 * @param option the name of the option's builder method, for example {@code
	 * ackTimeout}
	 * @param value the rejected value, which appears in the message and must not be a
	 * secret
	 * @param reason why the value is invalid and how to fix it
	 */
	public InvalidOptionException(String option, @Nullable Object value, String reason) {
		super("Option " + option + " = " + value + ": " + reason);
		this.option = Objects.requireNonNull(option, "option");
		this.value = value;
		this.reason = reason;
	}

	/**
	 * Returns the name of the invalid option.
	 * @return the name of its builder method, for example {@code ackTimeout}
	 */
	public String option() {
		return this.option;
	}

	/**
	 * Returns the rejected value.
	 * @return the value, or {@code null} if the value was missing
	 */
	public @Nullable Object value() {
		return this.value;
	}

	/**
	 * Returns why the value is invalid.
	 * @return a description that includes the fix
	 */
	public String reason() {
		return this.reason;
	}

}
