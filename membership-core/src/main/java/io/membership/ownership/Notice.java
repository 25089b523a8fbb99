package io.membership.ownership;

import io.membership.OwnershipListener;

/**
 * A queued call to an {@link OwnershipListener}. The call is skipped if the listener was
 * removed in the meantime.
 *
 * @param work the ownership that changed
 * @param listener the listener to call
 */
record Notice(Work work, OwnershipListener listener) implements Runnable {

	@Override
	public void run() {
		if (this.work.isHeardBy(this.listener)) {
			this.listener.onOwnersChanged(this.work);
		}
	}

}
