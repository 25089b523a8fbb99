package io.membership.spring.boot.autoconfigure.metrics;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberStatusChangedEvent;
import io.membership.MemberUri;
import io.membership.MembershipEvent;
import io.micrometer.core.instrument.Clock;

/**
 * Counts how often each member has recently rejoined after a crash, a graceful leave or a
 * period of being unreachable. Thread-safe.
 */
final class Returns {

	/**
	 * The length of the sliding window. Kubernetes backs off for up to five minutes
	 * before it restarts a crashing container, so a short window could not distinguish a
	 * crash loop from a single restart.
	 */
	static final Duration WINDOW = Duration.ofMinutes(30);

	/** A single rejoin is an ordinary restart and is not reported. */
	private static final int FEWEST = 2;

	private final Clock clock;

	/** The rejoins of each member. Members are ordered by their first rejoin. */
	private final Map<MemberUri, Deque<Return>> returns = new LinkedHashMap<>();

	Returns(Clock clock) {
		this.clock = clock;
	}

	/** Processes an event, and returns whether it was counted as a rejoin. */
	synchronized boolean add(MembershipEvent event) {
		Member member = event.member();
		if (member.status() != MemberStatus.ALIVE || !(wasGone(event) || event.evidence().restarted())) {
			return false;
		}
		forgetOld();
		Deque<Return> known = this.returns.computeIfAbsent(member.uri(), (uri) -> new ArrayDeque<>());
		// A rejoin that changes both status and payload produces two events; count it
		// once
		if (!known.isEmpty() && known.getLast().incarnation() == member.incarnation()) {
			return false;
		}
		known.addLast(new Return(member.incarnation(), this.clock.monotonicTime()));
		return true;
	}

	private static boolean wasGone(MembershipEvent event) {
		return event instanceof MemberStatusChangedEvent change && change.previous() != null
				&& change.previous() != MemberStatus.SUSPECT;
	}

	private void forgetOld() {
		this.returns.values().removeIf((known) -> known.isEmpty() || isOld(known.getLast()));
	}

	private boolean isOld(Return known) {
		return this.clock.monotonicTime() - known.nanos() > WINDOW.toNanos();
	}

	/** Returns the members that rejoined more than once within the window. */
	synchronized List<MemberUri> frequent() {
		return this.returns.keySet().stream().filter((uri) -> count(uri) >= FEWEST).toList();
	}

	synchronized int count(MemberUri uri) {
		Deque<Return> known = this.returns.getOrDefault(uri, new ArrayDeque<>());
		while (!known.isEmpty() && isOld(known.getFirst())) {
			known.removeFirst();
		}
		return known.size();
	}

	private record Return(long incarnation, long nanos) {

	}

}
