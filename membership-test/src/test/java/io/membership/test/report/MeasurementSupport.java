package io.membership.test.report;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;

import io.membership.MemberStatus;
import io.membership.test.Change;
import io.membership.test.Condition;
import io.membership.test.Outcome;
import io.membership.test.SimulatedMesh;

import static io.membership.MemberStatus.DEAD;
import static io.membership.MemberStatus.SUSPECT;

/**
 * Static helpers for driving and measuring a simulated cluster, shared by the
 * experiments.
 */
final class MeasurementSupport {

	private MeasurementSupport() {
	}

	static double seconds(Duration duration) {
		return duration.toNanos() / 1e9;
	}

	/**
	 * Returns the seconds until a condition holds, or infinity if the limit is reached.
	 */
	static double secondsUntil(SimulatedMesh cluster, Condition condition, Duration limit) {
		return secondsTaken(cluster.runUntil(condition).orAtMost(limit), limit);
	}

	static double secondsTaken(Outcome outcome, Duration limit) {
		return (outcome.took().compareTo(limit) < 0) ? seconds(outcome.took()) : Double.POSITIVE_INFINITY;
	}

	/**
	 * Advances the time by the given duration plus up to one second, so that the next
	 * action is not aligned with a protocol period.
	 */
	static void runWithJitter(SimulatedMesh cluster, Duration atLeast, SplittableRandom random) {
		cluster.run(atLeast.plusNanos(random.nextLong(1_000_000_000L)));
	}

	/** Returns the time at which each observer first saw the subject suspect or dead. */
	static Map<Integer, Duration> suspicionTimes(Outcome outcome, int subject) {
		Map<Integer, Duration> times = new TreeMap<>();
		List<Change> changes = outcome.changes((change) -> change.subject() == subject && change.observer() != subject
				&& (change.status() == SUSPECT || change.status() == DEAD));
		changes.forEach((change) -> times.putIfAbsent(change.observer(), change.at()));
		return times;
	}

	static double last(Map<Integer, Duration> times) {
		return times.values().stream().mapToDouble(MeasurementSupport::seconds).max().orElse(Double.POSITIVE_INFINITY);
	}

	static double first(Outcome outcome, int subject, MemberStatus status) {
		return outcome.first(subject, status).map(MeasurementSupport::seconds).orElse(Double.POSITIVE_INFINITY);
	}

	/**
	 * Removes a stopped member from all member lists, so that it does not affect the next
	 * measurement. The removal is repeated because packets in flight can add the member
	 * again.
	 */
	static void removeEverywhere(SimulatedMesh cluster, int stopped) {
		for (int i = 0; i < 2; i++) {
			running(cluster)
				.forEach((member) -> cluster.call(member, (protocol) -> protocol.removeMember(cluster.uri(stopped))));
			cluster.run(Duration.ofMillis(100));
		}
	}

	static List<Integer> running(SimulatedMesh cluster) {
		return IntStream.rangeClosed(1, cluster.size()).filter(cluster::isRunning).boxed().toList();
	}

	/** Returns distinct random members. */
	static List<Integer> sample(int count, List<Integer> members, SplittableRandom random) {
		List<Integer> left = new ArrayList<>(members);
		List<Integer> sampled = new ArrayList<>();
		for (int i = 0; i < count; i++) {
			sampled.add(left.remove(random.nextInt(left.size())));
		}
		return sampled;
	}

	static List<Long> seeds(int count) {
		return IntStream.rangeClosed(1, count).mapToObj(Long::valueOf).toList();
	}

}
