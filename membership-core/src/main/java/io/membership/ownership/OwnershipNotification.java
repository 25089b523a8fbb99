package io.membership.ownership;

import io.membership.OwnershipListener;

/**
 * A queued call to an {@link OwnershipListener}. The call is skipped if the listener was
 * removed in the meantime.
 *
 * @param ownership the ownership that changed
 * @param listener the listener to call
 */
record OwnershipNotification(RendezvousOwnership ownership, OwnershipListener listener) implements Runnable {

	@Override
	public void run() {
		if (this.ownership.hasListener(this.listener)) {
			this.listener.onOwnersChanged(this.ownership);
		}
	}

}
