package io.membership.spring.boot.autoconfigure.discovery.internal.calls;

/** Gives tests in other packages access to the cancellation of calls. */
public final class TestCalls {

	private TestCalls() {
	}

	public static void cancelStartedCall(CallTracker tracker) {
		tracker.onCancelled(tracker.takeStartedCall());
	}

}
