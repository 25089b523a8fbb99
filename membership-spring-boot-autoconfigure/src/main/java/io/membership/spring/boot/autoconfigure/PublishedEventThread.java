package io.membership.spring.boot.autoconfigure;

import io.membership.Membership;
import io.membership.PublishedEvent;
import io.membership.PublishedEventListener;
import io.membership.net.Platform;
import io.membership.spring.boot.autoconfigure.internal.MeshReceiver;

/**
 * Lets a listener hear what other members publish, on a thread of its own: one that takes
 * long holds up no other.
 *
 * @deprecated a helper of this library that was not meant for programs, and keeps
 * working. Override {@link PublishedEventListener#threadName()}.
 */
@Deprecated
public final class PublishedEventThread extends MeshReceiver {

	private final PublishedEventListener listener;

	/**
	 * Creates a thread that begins with the first event.
	 * @param name the name of the thread
	 * @param platform not used: the node provides the thread
	 * @param membership the node
	 * @param listener who hears the events
	 */
	public PublishedEventThread(String name, Platform platform, Membership membership,
			PublishedEventListener listener) {
		super(name, membership);
		this.listener = listener;
	}

	@Override
	protected void receive(PublishedEvent event) {
		this.listener.onPublished(event);
	}

	@Override
	public String toString() {
		return this.listener.toString();
	}

}
