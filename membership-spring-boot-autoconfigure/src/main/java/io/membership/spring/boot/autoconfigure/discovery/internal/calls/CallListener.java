package io.membership.spring.boot.autoconfigure.discovery.internal.calls;

import org.jspecify.annotations.Nullable;

/** Receives the start and the end of each load-balanced call. */
public interface CallListener {

	void onCallStart(Call call);

	/**
	 * Called once for each call that has started.
	 * @param hasResponded whether the instance has responded, with any status
	 */
	void onCallEnd(Call call, CallOutcome outcome, boolean hasResponded, @Nullable Throwable error);

}
