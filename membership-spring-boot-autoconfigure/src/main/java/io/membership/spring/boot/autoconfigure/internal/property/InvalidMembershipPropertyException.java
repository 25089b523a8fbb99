package io.membership.spring.boot.autoconfigure.internal.property;

import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.util.StringUtils;

/**
 * A property below {@code membership} has a value that cannot be used: which property,
 * which value, why, and what to do.
 */
public final class InvalidMembershipPropertyException extends InvalidConfigurationPropertyValueException {

	private static final long serialVersionUID = 1L;

	/** What to do about it. */
	private final String remedy;

	/** The cause, which not every version of the superclass takes. */
	private final @Nullable Throwable failure;

	/**
	 * Creates an exception.
	 * @param property the name of the property
	 * @param value the refused value, or {@code null} if it is secret
	 * @param reason what is wrong with the value
	 * @param remedy what to do about it
	 */
	public InvalidMembershipPropertyException(String property, @Nullable Object value, String reason, String remedy) {
		this(property, value, reason, remedy, null);
	}

	/** What is wrong with the value is what the cause says. */
	public InvalidMembershipPropertyException(String property, @Nullable Object value, Exception cause, String remedy) {
		this(property, value, String.valueOf(cause.getMessage()), remedy, cause);
	}

	public InvalidMembershipPropertyException(String property, @Nullable Object value, String reason, String remedy,
			@Nullable Throwable cause) {
		super(property, value, reason);
		this.remedy = remedy;
		this.failure = cause;
	}

	/**
	 * Uses the value of a property, if it has one.
	 * @param use refuses it with an {@link IllegalArgumentException} that has the reason
	 */
	public static <T> void apply(String property, @Nullable T value, Consumer<T> use, String remedy) {
		try {
			if (value != null) {
				use.accept(value);
			}
		}
		catch (IllegalArgumentException ex) {
			throw new InvalidMembershipPropertyException(property, String.valueOf(value), ex, remedy);
		}
	}

	/** Returns a number if it is from 1 to the most. */
	public static int inRange(String property, @Nullable Integer value, int most, String remedy) {
		if (value == null || value < 1 || value > most) {
			throw new InvalidMembershipPropertyException(property, value, "It is out of range", remedy);
		}
		return value;
	}

	/**
	 * Returns what to do about it.
	 * @return one or more sentences
	 */
	public String getRemedy() {
		return this.remedy;
	}

	/** Says all, for where no failure is analyzed: in tests, and after a refresh. */
	@Override
	public String getMessage() {
		String value = (getValue() != null) ? " '" + Spelling.visible(getValue().toString()) + "'" : "";
		return "Property " + getName() + " has an invalid value" + value + ": "
				+ StringUtils.trimTrailingCharacter(String.valueOf(getReason()), '.') + ". " + this.remedy;
	}

	@Override
	public synchronized @Nullable Throwable getCause() {
		return this.failure;
	}

}
