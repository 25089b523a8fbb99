package io.membership.spring.boot.autoconfigure.sharding;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.membership.packet.Hash64;
import io.membership.spring.boot.autoconfigure.internal.json.Envelope;

/**
 * The handlers that have caused a call, each by a call of its own. It travels among the
 * trace headers of the request.
 *
 * @param depth the number of those handlers, up to {@link #MAX_DEPTH}
 * @param keys the hashes of the jobs and keys of the latest ones
 */
record CallChain(int depth, List<Integer> keys) {

	static final int MAX_DEPTH = 8;

	static final CallChain NONE = new CallChain(0, List.of());

	private static final String HEADER = "&chain/1=";

	private static final Pattern VALUE = Pattern.compile(HEADER + "([1-8])((?:,-?\\d{1,10}){1,8})$");

	private static final ScopedValue<CallChain> CURRENT = ScopedValue.newInstance();

	/** Returns the chain of a call that the current thread sends. */
	static CallChain current() {
		return CURRENT.orElse(NONE);
	}

	static CallChain of(byte[] envelope) {
		String headers = Envelope.traceHeaders(envelope);
		Matcher value = headers.contains(HEADER) ? VALUE.matcher(headers) : null;
		return (value == null || !value.find()) ? NONE : new CallChain(Integer.parseInt(value.group(1)),
				Stream.of(value.group(2).substring(1).split(",")).map((hash) -> (int) Long.parseLong(hash)).toList());
	}

	String appendTo(String headers) {
		return (this.depth == 0) ? headers
				: this.keys.stream()
					.map(String::valueOf)
					.collect(Collectors.joining(",", headers + HEADER + this.depth + ",", ""));
	}

	/** Runs a handler, whose calls then continue this chain. */
	<T> T runHandler(String job, String key, int admittedDepth, Supplier<T> handler) {
		List<Integer> extended = new ArrayList<>(this.keys.subList(this.keys.size() / MAX_DEPTH, this.keys.size()));
		extended.add(hashOf(job, key));
		int next = Math.min(Math.max(this.depth, admittedDepth) + 1, MAX_DEPTH);
		return ScopedValue.where(CURRENT, new CallChain(next, extended)).call(handler::get);
	}

	/** Completes a call, so that a call of its callbacks has the same chain. */
	void runCallbacks(Runnable completion) {
		ScopedValue.where(CURRENT, this).run(completion);
	}

	boolean contains(String job, String key) {
		return this.keys.contains(hashOf(job, key));
	}

	private static int hashOf(String job, String key) {
		return (int) Hash64.fold(job.hashCode(), key.hashCode());
	}

}
