package io.membership.spring.boot.autoconfigure.event;

import io.membership.spring.boot.event.ClusterEvent;
import org.jspecify.annotations.Nullable;

import org.springframework.context.ApplicationEvent;
import org.springframework.core.env.Environment;

/**
 * What an event is called in the mesh: {@code name}, or {@code service/name} if it is for
 * one service.
 *
 * @param service the service that it is for, or {@code null} for all
 * @param name the logical name of its type
 */
record EventName(@Nullable String service, String name) {

	/** Events that this library publishes itself. */
	private static final String RESERVED = "membership.";

	private static final String SERVICE = "spring.application.name";

	private static final char SEPARATOR = '/';

	/** Reads the annotation of a type, and refuses one that cannot work. */
	static EventName of(Class<?> type, ClusterEvent annotation, Environment environment) {
		if (ApplicationEvent.class.isAssignableFrom(type)) {
			throw new IllegalStateException("@ClusterEvent has no effect on " + type.getName()
					+ ", because it is an ApplicationEvent. Use a record or class that extends nothing.");
		}
		String name = resolve(annotation.value(), type, environment);
		if (name.isBlank() || name.indexOf(SEPARATOR) >= 0 || isReserved(name)) {
			throw new IllegalStateException("@ClusterEvent on " + type.getName() + " has the name '" + name
					+ "'. Use a text without a slash that does not begin with '" + RESERVED + "'.");
		}
		String service = resolve(annotation.service(), type, environment);
		return new EventName(service.isBlank() ? null : service, name);
	}

	private static String resolve(String text, Class<?> type, Environment environment) {
		try {
			return environment.resolveRequiredPlaceholders(text.replace("${" + SERVICE + "}", ownService(environment)));
		}
		catch (IllegalArgumentException ex) {
			throw new IllegalStateException("@ClusterEvent on " + type.getName() + " has '" + text
					+ "', with a placeholder that has no value. Set that property, or give it a default.", ex);
		}
	}

	private static String ownService(Environment environment) {
		return environment.getProperty(SERVICE, "application");
	}

	/** Reads what was heard. */
	static EventName parse(String text) {
		int end = text.lastIndexOf(SEPARATOR);
		return (end < 0) ? new EventName(null, text) : new EventName(text.substring(0, end), text.substring(end + 1));
	}

	static boolean isReserved(String name) {
		return name.startsWith(RESERVED);
	}

	boolean isFor(Environment environment) {
		return this.service == null || this.service.equalsIgnoreCase(ownService(environment));
	}

	@Override
	public String toString() {
		return (this.service != null) ? this.service + SEPARATOR + this.name : this.name;
	}

}
