package io.membership.spring.boot.autoconfigure.internal.trace;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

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

	/**
	 * Merges two lists of trace contexts that will be attached to the same cluster event.
	 * An event can carry only a limited number of contexts, so any excess is dropped.
	 * Contexts that are not sampled for export are dropped first.
	 */
	static List<CapturedTraceContext> merge(List<CapturedTraceContext> earlier, List<CapturedTraceContext> later) {
		return Stream.concat(earlier.stream(), later.stream())
			.filter((context) -> !NONE.equals(context))
			.distinct()
			.sorted(Comparator.comparing((context) -> !context.isSampled()))
			.limit(TracedEventValue.MAX_TRACES)
			.toList();
	}

}
