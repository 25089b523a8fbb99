package io.membership.spring.boot.autoconfigure.internal.trace;

import java.util.concurrent.Executor;

/**
 * A captured trace context. Tasks that are passed to {@link #execute} run within that
 * context, at any later time and on any thread.
 */
public interface CapturedTraceContext extends Executor {

	/**
	 * The empty context. A task runs in the current trace of its thread, if there is such
	 * a trace.
	 */
	CapturedTraceContext NONE = Runnable::run;

	/** Returns whether the trace is sampled for export. */
	default boolean isSampled() {
		return false;
	}

}
