package io.membership;

import java.util.Map;

/**
 * The registration of a {@link MembershipListener}, as returned by
 * {@link Membership#subscribe}. Thread-safe.
 */
public interface Subscription extends AutoCloseable {

	/**
	 * Returns the member list at the time of the subscription. The listener receives
	 * exactly the changes that occurred after this snapshot.
	 * @return an immutable map
	 */
	Map<MemberUri, Member> snapshot();

	/**
	 * Unsubscribes the listener. A call that is already in progress completes, but no new
	 * call starts. Closing a closed subscription has no effect.
	 */
	@Override
	void close();

}
