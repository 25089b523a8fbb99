package io.membership.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

import io.membership.MemberUri;

/**
 * Collects the log lines and command responses of node processes. Thread-safe.
 */
final class NodeOutput {

	private final List<Line> lines = new ArrayList<>();

	synchronized void add(MemberUri node, String text) {
		System.out.println(node + ": " + text);
		this.lines.add(new Line(node, text));
		notifyAll();
	}

	/** Returns the node's lines that contain the given text. */
	synchronized List<String> linesContaining(MemberUri node, String part) {
		return this.lines.stream().filter(isFrom(node, part, String::contains)).map(Line::text).toList();
	}

	synchronized void clear() {
		this.lines.clear();
	}

	/** Waits for and returns the node's first line that contains the given text. */
	String await(MemberUri node, String part, Duration timeout) throws InterruptedException, TimeoutException {
		return await(node, part, String::contains, timeout);
	}

	synchronized String await(MemberUri node, String part, BiPredicate<String, String> matcher, Duration timeout)
			throws InterruptedException, TimeoutException {
		long deadline = System.nanoTime() + timeout.toNanos();
		Predicate<Line> wanted = isFrom(node, part, matcher);
		while (this.lines.stream().noneMatch(wanted)) {
			long millis = (deadline - System.nanoTime()) / 1_000_000;
			if (millis <= 0) {
				throw new TimeoutException(node + " did not write '" + part + "' within " + timeout);
			}
			wait(millis);
		}
		return this.lines.stream().filter(wanted).findFirst().orElseThrow().text();
	}

	private static Predicate<Line> isFrom(MemberUri node, String part, BiPredicate<String, String> matcher) {
		return (line) -> line.node.equals(node) && matcher.test(line.text, part);
	}

	/** An output line and the node that wrote it. */
	private record Line(MemberUri node, String text) {

	}

}
