package io.membership;

import org.jspecify.annotations.Nullable;

/**
 * Receives what other members publish, one event at a time, on a thread of its own. A
 * slow listener delays no change of the view and never the protocol. One that throws is
 * logged and counted, and the others are called all the same.
 */
@FunctionalInterface
public interface PublishedEventListener {

	/**
	 * Called once for each event of another member.
	 * @param event what was published
	 */
	void onPublished(PublishedEvent event);

	/**
	 * Returns the name of the thread that calls this listener. A slow listener delays
	 * only those with the same name. When 8 MB of events wait for a thread, its listeners
	 * miss further ones, see {@link MembershipObserver#eventRefused()}.
	 * @return {@code null} unless overridden, for the node's thread of published events;
	 * asked once, when the listener is added
	 */
	default @Nullable String threadName() {
		return null;
	}

}
