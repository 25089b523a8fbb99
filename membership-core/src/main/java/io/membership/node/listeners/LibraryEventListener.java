package io.membership.node.listeners;

import io.membership.PublishedEventListener;

/**
 * A listener that needs only the events that the library itself publishes. A burst of the
 * application's events neither delays it nor waits for it. Internal API.
 */
public interface LibraryEventListener extends PublishedEventListener {

}
