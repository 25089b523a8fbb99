package io.membership.swim;

import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import io.membership.MemberUri;
import io.membership.MembershipEvent;
import io.membership.MembershipObserver;
import io.membership.PublishedEvent;
import io.membership.message.Rumor;

/**
 * Receives what the protocol reports to the application: changes of the member list,
 * published events and metrics.
 */
public interface EventSink {

	/**
	 * Tells that a member of another mesh spoke to this node, which does not listen.
	 * @param peer the member, if it told who it is
	 * @param cluster the tag of the name of its mesh, 0 for the default name
	 */
	void foreign(@Nullable MemberUri peer, long cluster);

	/**
	 * Returns an equal rumor in place of one that the table is going to keep, so that the
	 * tables of many nodes in one process can share what they all know.
	 * @param known what a node knows
	 * @return the same, or an equal one
	 */
	default Rumor intern(Rumor known) {
		return known;
	}

	/**
	 * Shows a member as it is now to those who read the view.
	 * @param member the member
	 */
	void show(Sighting member);

	/**
	 * Takes a member out of the view that others read.
	 * @param uri the member's URI
	 */
	void hide(MemberUri uri);

	/**
	 * Tells the listeners of a change. The view already shows it.
	 * @param event describes the change as it is now, if there are listeners at all
	 */
	void changed(Supplier<MembershipEvent> event);

	/**
	 * Tells the listeners what another member published.
	 * @param event what
	 */
	default void deliver(PublishedEvent event) {
	}

	/**
	 * Returns who counts what happens.
	 * @return the observer
	 */
	MembershipObserver observer();

}
