package io.membership;

import org.jspecify.annotations.Nullable;

/**
 * A listener for the events that other members send with {@link Membership#publish}.
 * <pre class="code">
 * membership.addPublishedEventListener((event) -&gt; {
 *     if (event.name().equals("prices-changed")) {
 *         prices.reload();
 *     }
 * });
 * </pre>
 * <p>
 * Events are delivered one at a time on a dedicated thread, so a slow listener delays
 * neither the protocol nor membership events. An exception from a listener is logged and
 * counted, and does not affect other listeners.
 */
@FunctionalInterface
public interface PublishedEventListener {

	/**
	 * Called once for each event that another member published.
	 * @param event the event
	 */
	void onPublished(PublishedEvent event);

	/**
	 * Returns the name of the thread that calls this listener. A slow listener delays
	 * only listeners with the same thread name. If 8 MB of events are queued for a
	 * thread, further events for that thread are dropped and reported to
	 * {@link MembershipObserver#eventRefused()}. This method is called once, when the
	 * listener is added.
	 * @return the thread name, or {@code null} (the default) for the node's shared thread
	 * for published events
	 */
	default @Nullable String threadName() {
		return null;
	}

}
