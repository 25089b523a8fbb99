package io.membership.spring.boot.autoconfigure.event;

import io.membership.spring.boot.event.ClusterEvent;
import org.jspecify.annotations.Nullable;

import org.springframework.context.ApplicationEvent;
import org.springframework.core.env.Environment;

/**
 * The name under which an event is published in the cluster: {@code name}, or {@code
 * service/name} if it is addressed to one service.
 *
 * @param service the target service, or {@code null} for all members
 * @param name the logical name of the event type
 */
record ClusterEventName(@Nullable String service, String name) {

	/** The prefix of the events that this library publishes itself. */
	private static final String RESERVED_PREFIX = "membership.";

	private static final String APPLICATION_NAME_PROPERTY = "spring.application.name";

	private static final char SEPARATOR = '/';

	/**
	 * Resolves the name from a type's annotation.
	 * @throws IllegalStateException if the type or the name is invalid
	 */
	static ClusterEventName of(Class<?> type, ClusterEvent annotation, Environment environment) {
		if (ApplicationEvent.class.isAssignableFrom(type)) {
			throw new IllegalStateException("@ClusterEvent has no effect on " + type.getName()
					+ ", because it is an ApplicationEvent. Use a record, or a class that does not extend ApplicationEvent.");
		}
		String name = resolve(annotation.value(), type, environment);
		if (name.isBlank() || name.indexOf(SEPARATOR) >= 0 || isReserved(name)) {
			throw new IllegalStateException("@ClusterEvent on " + type.getName() + " has the invalid name '" + name
					+ "'. Use a non-blank name that contains no slash and does not start with '" + RESERVED_PREFIX
					+ "'.");
		}
		String service = resolve(annotation.service(), type, environment);
		return new ClusterEventName(service.isBlank() ? null : service, name);
	}

	private static String resolve(String text, Class<?> type, Environment environment) {
		try {
			return environment.resolveRequiredPlaceholders(
					text.replace("${" + APPLICATION_NAME_PROPERTY + "}", localServiceName(environment)));
		}
		catch (IllegalArgumentException ex) {
			throw new IllegalStateException(
					"@ClusterEvent on " + type.getName() + " has an unresolvable placeholder in '" + text
							+ "'. Set the property, or give the placeholder a default.",
					ex);
		}
	}

	private static String localServiceName(Environment environment) {
		return environment.getProperty(APPLICATION_NAME_PROPERTY, "application");
	}

	/** Parses the name of a received event. */
	static ClusterEventName parse(String text) {
		int end = text.lastIndexOf(SEPARATOR);
		return (end < 0) ? new ClusterEventName(null, text)
				: new ClusterEventName(text.substring(0, end), text.substring(end + 1));
	}

	static boolean isReserved(String name) {
		return name.startsWith(RESERVED_PREFIX);
	}

	boolean isAddressedTo(Environment environment) {
		return this.service == null || this.service.equalsIgnoreCase(localServiceName(environment));
	}

	@Override
	public String toString() {
		return (this.service != null) ? this.service + SEPARATOR + this.name : this.name;
	}

}
