package io.membership.spring.boot.autoconfigure.internal.trace;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The headers with which a receiver continues the trace of one item of a batch.
 *
 * @param values the headers by name
 * @param isSampled whether the trace is exported
 */
public record TraceHeaders(Map<String, String> values, boolean isSampled) {

	/** Returns the headers that a batch carries, which prefers the sampled traces. */
	static List<Map<String, String>> select(Stream<TraceHeaders> traces) {
		return traces.distinct()
			.sorted(Comparator.comparing((trace) -> !trace.isSampled()))
			.limit(TracedEventValue.MAX_TRACES)
			.map(TraceHeaders::values)
			.toList();
	}

	/** Returns the text that a batch carries for the traces of its items. */
	public static String format(Stream<TraceHeaders> traces) {
		return select(traces).stream().map(TracedEventValue::format).collect(Collectors.joining(" "));
	}

	/** Returns the text of the traces in an event's value, which may be empty. */
	public static String textIn(Map<?, ?> event) {
		return (event.get(TracedEventValue.KEY) instanceof String text) ? text : "";
	}

}
