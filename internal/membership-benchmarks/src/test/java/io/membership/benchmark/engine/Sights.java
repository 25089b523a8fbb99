package io.membership.benchmark.engine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

import org.jspecify.annotations.Nullable;

/**
 * Collects the events of all benchmark nodes and tracks each node's member list. This
 * class shares CPUs with the nodes, so it polls conditions instead of evaluating them for
 * every line. Thread-safe.
 */
public final class Sights {

	/** The polling interval in milliseconds. */
	private static final long PAUSE = 50;

	private static final BitSet NOBODY = new BitSet();

	private final LongSupplier clock;

	/** Events by type and subject. UP events only update the member lists. */
	private final Map<Sight, Map<Integer, List<Seen>>> history = new EnumMap<>(Sight.class);

	private final Map<Integer, BitSet> views = new HashMap<>();

	private final List<String> answers = new ArrayList<>();

	private final List<String> failures = new ArrayList<>();

	private long lastUp;

	private long changes;

	/**
	 * Creates an empty collector.
	 * @param clock supplies the time in nanoseconds for lines without a timestamp
	 */
	public Sights(LongSupplier clock) {
		this.clock = clock;
	}

	/** Parses an output line of an engine process. */
	public void read(String line) {
		if (line.startsWith(SightLog.MARK + " ")) {
			String[] words = line.split(" ", 6);
			if (words.length >= 5) {
				long nanos = Long.parseLong(words[1]);
				add(new Seen((nanos != 0) ? nanos : this.clock.getAsLong(), Integer.parseInt(words[2]),
						(words.length > 5) ? words[5] : ""), Sight.valueOf(words[3]), Integer.parseInt(words[4]));
			}
		}
		else if (line.startsWith("sample ") || line.startsWith("started ") || line.startsWith("failed ")) {
			answer(line);
		}
	}

	private synchronized void answer(String line) {
		(line.startsWith("failed") ? this.failures : this.answers).add(line);
		this.changes++;
	}

	private synchronized void add(Seen seen, Sight sight, int subject) {
		BitSet view = this.views.computeIfAbsent(seen.observer(), Sights::only);
		if (sight == Sight.UP) {
			view.set(subject);
			this.lastUp = Math.max(this.lastUp, seen.nanos());
		}
		else {
			if (sight == Sight.DOWN) {
				view.clear(subject);
			}
			this.history.computeIfAbsent(sight, (kind) -> new HashMap<>())
				.computeIfAbsent(subject, (member) -> new ArrayList<>())
				.add(seen);
		}
		this.changes++;
	}

	private static BitSet only(int port) {
		BitSet view = new BitSet();
		view.set(port);
		return view;
	}

	private static BitSet all(Collection<Integer> ports) {
		BitSet all = new BitSet();
		ports.forEach(all::set);
		return all;
	}

	/** Clears the event history but keeps the member lists. */
	public synchronized void forget() {
		this.history.clear();
	}

	/** Removes and returns the pending responses. */
	public synchronized List<String> takeAnswers() {
		List<String> taken = List.copyOf(this.answers);
		this.answers.clear();
		return taken;
	}

	/** Returns the number of pending responses. */
	public synchronized int answers() {
		return this.answers.size();
	}

	/** Whether the member list of each given node contains exactly the given nodes. */
	public synchronized boolean seeEachOther(Collection<Integer> ports) {
		BitSet all = all(ports);
		return ports.stream().allMatch((port) -> this.views.getOrDefault(port, NOBODY).equals(all));
	}

	/** Counts the given nodes whose member lists contain all given nodes. */
	public synchronized long complete(Collection<Integer> ports) {
		BitSet all = all(ports);
		return ports.stream().filter((port) -> {
			BitSet seen = (BitSet) this.views.getOrDefault(port, NOBODY).clone();
			seen.and(all);
			return seen.equals(all);
		}).count();
	}

	/** Returns the time of the latest UP event. */
	public synchronized long lastUp() {
		return this.lastUp;
	}

	/**
	 * Summarizes when each observer first reported an event about the subject, at or
	 * after the given time.
	 * @param sight any event type except UP
	 * @param value the payload to match, or {@code null} for any
	 */
	public synchronized LongSummaryStatistics times(Collection<Integer> observers, Sight sight, int subject,
			@Nullable String value, long since) {
		BitSet counted = all(observers);
		Map<Integer, Long> first = new HashMap<>();
		for (Seen seen : seen(sight).getOrDefault(subject, List.of())) {
			if (seen.nanos() >= since && counted.get(seen.observer())
					&& (value == null || value.equals(seen.value()))) {
				first.merge(seen.observer(), seen.nanos(), Math::min);
			}
		}
		return first.values().stream().mapToLong(Long::longValue).summaryStatistics();
	}

	/**
	 * Summarizes the times of all events of a type, at or after the given time.
	 * @param sight any event type except UP
	 */
	public synchronized LongSummaryStatistics times(Sight sight, long since) {
		return seen(sight).values()
			.stream()
			.flatMap(List::stream)
			.mapToLong(Seen::nanos)
			.filter((nanos) -> nanos >= since)
			.summaryStatistics();
	}

	/**
	 * Counts the observers' DOWN events about the subjects, at or after the given time.
	 */
	public synchronized long missed(Collection<Integer> observers, Collection<Integer> subjects, long since) {
		BitSet counted = all(observers);
		return subjects.stream()
			.flatMap((subject) -> seen(Sight.DOWN).getOrDefault(subject, List.of()).stream())
			.filter((seen) -> seen.nanos() >= since && counted.get(seen.observer()))
			.count();
	}

	private Map<Integer, List<Seen>> seen(Sight sight) {
		return this.history.getOrDefault(sight, Map.of());
	}

	/** Waits until the condition is true. Returns {@code false} on timeout. */
	public boolean await(Duration patience, BooleanSupplier condition) throws InterruptedException {
		long deadline = System.nanoTime() + patience.toNanos();
		long known = -1;
		while (true) {
			long now = changes();
			if (now != known && condition.getAsBoolean()) {
				return true;
			}
			if (System.nanoTime() >= deadline) {
				return false;
			}
			known = now;
			// Poll, because a notification per line would cost too much CPU time
			Thread.sleep(PAUSE);
		}
	}

	private synchronized long changes() {
		return this.changes;
	}

	/** Waits until the condition is true. Throws on timeout. */
	public void require(String what, Duration patience, BooleanSupplier condition)
			throws InterruptedException, TimeoutException {
		if (!await(patience, condition)) {
			throw new TimeoutException("Not within " + patience.toSeconds() + " s: " + what + firstFailure());
		}
	}

	private synchronized String firstFailure() {
		return this.failures.isEmpty() ? "" : ", and " + this.failures.get(0);
	}

	private record Seen(long nanos, int observer, String value) {

	}

}
