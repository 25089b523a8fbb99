package io.membership.spring.boot.autoconfigure.stomp;

import java.util.List;

import org.jspecify.annotations.Nullable;

/** A message that replicates the user registry. */
sealed interface RegistryMessage {

	/** A user has connected. */
	record Connected(String session, String user) implements RegistryMessage {
	}

	/** A session has ended. */
	record Disconnected(String session) implements RegistryMessage {
	}

	/** A session has added or replaced a subscription. */
	record Subscribed(String session, String subscription, String destination) implements RegistryMessage {
	}

	/** A session has removed a subscription. */
	record Unsubscribed(String session, String subscription) implements RegistryMessage {
	}

	/**
	 * Asks for a page of the receiver's sessions, in the order of their ids.
	 *
	 * @param id a number that the page repeats
	 * @param from the lowest session id to include
	 * @param isFirstContact whether the sender has just found the receiver alive. It has
	 * published nothing to the receiver before, so the receiver must load its sessions
	 * too.
	 */
	record PageRequest(long id, String from, boolean isFirstContact) implements RegistryMessage {
	}

	/**
	 * All sessions of the sender whose ids are in a range.
	 *
	 * @param id the number of the request, which determines the start of the range
	 * @param next the exclusive end of the range, or {@code null} on the last page
	 */
	record Page(long id, @Nullable String next, List<SessionState> sessions) implements RegistryMessage {
	}

}
