package io.membership.test.report;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.membership.MemberStatus;
import io.membership.test.Change;

/**
 * Records when members were paused, and computes how quickly the other members saw them
 * alive again. All times have the same origin.
 */
final class PauseRecoveryLog {

	/**
	 * The time after a pause within which all members must see the member alive again.
	 */
	static final Duration WINDOW = Duration.ofSeconds(20);

	private final int members;

	private final List<Pause> pauses = new ArrayList<>();

	private final Map<Integer, List<Pause>> byMember = new HashMap<>();

	PauseRecoveryLog(int members) {
		this.members = members;
	}

	void add(int member, Duration from, Duration to) {
		Pause pause = new Pause(member, from, to);
		this.pauses.add(pause);
		this.byMember.computeIfAbsent(member, (each) -> new ArrayList<>()).add(pause);
	}

	int size() {
		return this.pauses.size();
	}

	/** Returns whether a member was paused at any time in the interval. */
	boolean wasPaused(int member, Duration from, Duration to) {
		return this.byMember.getOrDefault(member, List.of())
			.stream()
			.anyMatch((pause) -> pause.from.compareTo(to) <= 0 && pause.to.compareTo(from) >= 0);
	}

	/**
	 * Returns, for each pause, the seconds from its end until all other members finally
	 * saw the member alive. The value is infinite if that did not happen within the
	 * window.
	 * @param changes all status changes in chronological order
	 * @param end the end of the observation
	 */
	List<Double> recoveries(List<Change> changes, Duration end) {
		Map<Integer, List<Change>> bySubject = new HashMap<>();
		changes
			.forEach((change) -> bySubject.computeIfAbsent(change.subject(), (each) -> new ArrayList<>()).add(change));
		List<Double> recoveries = new ArrayList<>();
		for (Pause pause : this.pauses) {
			Duration until = pause.to.plus(WINDOW);
			boolean pausedAgain = wasPaused(pause.member, pause.to.plusNanos(1), until);
			if (!pausedAgain && until.compareTo(end) <= 0) {
				recoveries.add(recovery(pause, until, bySubject.getOrDefault(pause.member, List.of())));
			}
		}
		return recoveries;
	}

	private double recovery(Pause pause, Duration until, List<Change> changes) {
		boolean[] notAlive = new boolean[this.members + 1];
		double last = 0;
		for (Change change : changes) {
			if (change.at().compareTo(until) > 0) {
				break;
			}
			boolean before = notAlive[change.observer()];
			boolean after = change.status() != MemberStatus.ALIVE && change.observer() != pause.member;
			notAlive[change.observer()] = after;
			boolean recovered = before && !after && change.at().compareTo(pause.to) >= 0;
			if (recovered && !wasPaused(change.observer(), pause.to, until)) {
				last = MeasurementSupport.seconds(change.at().minus(pause.to));
			}
		}
		for (int observer = 1; observer <= this.members; observer++) {
			if (notAlive[observer] && !wasPaused(observer, pause.to, until)) {
				return Double.POSITIVE_INFINITY;
			}
		}
		return last;
	}

	private record Pause(int member, Duration from, Duration to) {

	}

}
