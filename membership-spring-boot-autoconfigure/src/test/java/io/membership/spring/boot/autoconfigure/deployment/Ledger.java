package io.membership.spring.boot.autoconfigure.deployment;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.membership.shop.Entry;
import io.membership.shop.Entry.Kind;

/**
 * The entries of all instances of a deployment.
 */
final class Ledger {

	private final Map<Kind, Map<String, List<Line>>> lines = new EnumMap<>(Kind.class);

	private int size;

	synchronized void add(String instance, Entry entry) {
		bySubject(entry.kind()).computeIfAbsent(entry.subject(), (_) -> new ArrayList<>())
			.add(new Line(instance, entry, this.size++));
	}

	synchronized List<Line> all(Kind kind) {
		return bySubject(kind).values().stream().flatMap(List::stream).toList();
	}

	synchronized List<Line> about(Kind kind, Object subject) {
		return List.copyOf(bySubject(kind).getOrDefault(subject.toString(), List.of()));
	}

	/** Returns how often an instance has recorded something. */
	long count(String instance, Kind kind, Object subject) {
		return about(kind, subject).stream().filter((line) -> line.instance().equals(instance)).count();
	}

	/** Returns the number of calls that have begun. */
	synchronized int calls() {
		return bySubject(Kind.CALLED).size();
	}

	/**
	 * Returns the number of failed calls, by exception and duration in whole seconds. On
	 * an overloaded machine, a call can take longer than the drain delay to reach its
	 * server.
	 */
	Map<String, Integer> failures() {
		Map<String, Integer> failures = new TreeMap<>();
		all(Kind.FAILED).forEach((line) -> failures.merge(line.entry().detail(), 1, Integer::sum));
		return failures;
	}

	/** Returns the addresses of an instance, if it has become ready. */
	Optional<Entry> readiness(String instance) {
		return all(Kind.READY).stream().filter((line) -> line.instance().equals(instance)).map(Line::entry).findAny();
	}

	/** Returns the latest instance with this HTTP address or member URI. */
	String instanceAt(String address) {
		return instanceAt(address, Integer.MAX_VALUE);
	}

	/**
	 * Returns the instance that had this HTTP address or member URI at a position. A
	 * later instance can get the same port, and the first can serve before it reports its
	 * readiness.
	 */
	String instanceAt(String address, int position) {
		return all(Kind.READY).stream()
			.filter((line) -> line.entry().subject().equals(address) || line.entry().detail().equals(address))
			.sorted(Comparator.comparingInt(Line::position))
			.reduce((earlier, later) -> (later.position() < position) ? later : earlier)
			.map(Line::instance)
			.orElse(address);
	}

	private Map<String, List<Line>> bySubject(Kind kind) {
		return this.lines.computeIfAbsent(kind, (_) -> new LinkedHashMap<>());
	}

	/**
	 * An entry, and the instance that has recorded it.
	 *
	 * @param position orders the lines of one instance, but not those of different ones
	 */
	record Line(String instance, Entry entry, int position) {
	}

}
