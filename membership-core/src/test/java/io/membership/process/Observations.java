package io.membership.process;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

import io.membership.MemberStatus;
import io.membership.MemberUri;

/**
 * Records the member statuses that all node processes report. Thread-safe.
 */
public final class Observations {

	private final List<Belief> history = new ArrayList<>();

	private final Map<MemberUri, Map<MemberUri, MemberStatus>> views = new HashMap<>();

	public synchronized void add(Belief sighting) {
		this.history.add(sighting);
		this.views.computeIfAbsent(sighting.observer(), (observer) -> new HashMap<>())
			.put(sighting.subject(), sighting.status());
		notifyAll();
	}

	/** Clears an observer's member list before it restarts. */
	public synchronized void forget(MemberUri observer) {
		this.views.remove(observer);
	}

	/** Whether all observers currently report the given status for the subject. */
	public synchronized boolean see(Collection<MemberUri> observers, MemberUri subject, MemberStatus status) {
		return observers.stream()
			.allMatch((observer) -> this.views.getOrDefault(observer, Map.of()).get(subject) == status);
	}

	/** Whether all given members report each other as alive. */
	public synchronized boolean seeEachOther(Collection<MemberUri> members) {
		return members.stream().allMatch((subject) -> see(members, subject, MemberStatus.ALIVE));
	}

	/**
	 * Summarizes when each observer first reported the status, at or after the given
	 * time.
	 */
	public synchronized LongSummaryStatistics times(Collection<MemberUri> observers, MemberUri subject,
			MemberStatus status, long sinceMicros) {
		Map<MemberUri, Long> first = new HashMap<>();
		this.history.stream()
			.filter((sighting) -> sighting.micros() >= sinceMicros && sighting.subject().equals(subject)
					&& sighting.status() == status && observers.contains(sighting.observer()))
			.forEach((sighting) -> first.merge(sighting.observer(), sighting.micros(), Math::min));
		return first.values().stream().mapToLong(Long::longValue).summaryStatistics();
	}

	/** Returns all observations other than alive, at or after the given time. */
	public synchronized List<Belief> doubts(long sinceMicros) {
		return this.history.stream()
			.filter((sighting) -> sighting.micros() >= sinceMicros && sighting.status() != MemberStatus.ALIVE)
			.toList();
	}

	/** Returns all observations of a dead member. */
	public synchronized List<Belief> deaths() {
		return this.history.stream().filter((sighting) -> sighting.status() == MemberStatus.DEAD).toList();
	}

	/** Counts the members with the given status in an observer's member list. */
	public synchronized long count(MemberUri observer, MemberStatus status) {
		return this.views.getOrDefault(observer, Map.of()).values().stream().filter(status::equals).count();
	}

	/** Returns the time of the latest observation. */
	public synchronized long lastChange() {
		return this.history.stream().mapToLong(Belief::micros).max().orElse(0);
	}

	/** Waits until the condition is true. */
	public synchronized void await(String what, Duration patience, BooleanSupplier condition)
			throws InterruptedException, TimeoutException {
		long deadline = System.nanoTime() + patience.toNanos();
		while (!condition.getAsBoolean()) {
			long millis = (deadline - System.nanoTime()) / 1_000_000;
			if (millis <= 0) {
				throw new TimeoutException("Not within " + patience + ": " + what);
			}
			wait(millis);
		}
	}

	@Override
	public synchronized String toString() {
		return this.views.toString();
	}

}
