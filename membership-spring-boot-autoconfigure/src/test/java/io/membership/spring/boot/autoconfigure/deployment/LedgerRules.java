package io.membership.spring.boot.autoconfigure.deployment;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

import io.membership.shop.Billing;
import io.membership.shop.Entry.Kind;
import io.membership.spring.boot.autoconfigure.deployment.Ledger.Line;

/**
 * Finds what was lost during one step of a sequence, although the manual does not allow
 * it. The rules compare numbers of calls, and no clocks.
 *
 * @param ledger the entries so far
 * @param receivers the instances that still run after the step, including the caller
 * @param killed the instances that the step has killed. They may lose the calls and
 * requests that were sent to them, and what those calls publish. The job may skip
 * triggers.
 */
record LedgerRules(Ledger ledger, List<String> receivers, Set<String> killed) {

	/**
	 * A new instance must receive everything from this many calls after its own first
	 * call. Until then, other members may not know of its subscription.
	 */
	static final int JOINING_CALLS = 25;

	/**
	 * The receiver does not wait for a removal that a busy machine delays, so the
	 * evictions that it has overtaken may be recorded before it. Their repetitions are
	 * merged into one, and a batch in progress can add another.
	 */
	private static final int REPETITIONS_OF_A_DELAYED_EVICTION = 2;

	/** One delay affects at most this many removals until a clear follows. */
	private static final int MAX_DELAYED_EVICTIONS = 8;

	/** Returns the violations among a range of calls, including what is still missing. */
	List<String> checkCalls(int first, int last) {
		Map<String, Integer> firstCalls = new HashMap<>(Map.of(ForkedDeployment.CALLER, -JOINING_CALLS));
		for (Line route : this.ledger.all(Kind.ROUTED)) {
			firstCalls.merge(serverOf(route), Integer.valueOf(route.entry().subject()), Math::min);
		}
		List<String> violations = new ArrayList<>();
		for (String receiver : this.receivers) {
			if (!firstCalls.containsKey(receiver)) {
				violations.add(receiver + " has received no call");
			}
			long repeated = IntStream.rangeClosed(first, last)
				.filter((call) -> unexplainedRepetitions(receiver, call) > 0)
				.count();
			if (repeated > Math.max(MAX_DELAYED_EVICTIONS, (last - first + 1) / 2)) {
				violations.add(receiver + " has repeated " + repeated + " evictions that had overtaken no other");
			}
		}
		for (int call = first; call <= last; call++) {
			String server = serverOf(call);
			for (String violation : checkCall(call, server, firstCalls)) {
				violations.add("call " + call + " to " + server + ": " + violation);
			}
		}
		return violations;
	}

	private String serverOf(int call) {
		List<Line> routes = this.ledger.about(Kind.ROUTED, call);
		return routes.isEmpty() ? "no instance" : serverOf(routes.getFirst());
	}

	private String serverOf(Line route) {
		return this.ledger.instanceAt(route.entry().detail(), route.position());
	}

	private List<String> checkCall(int call, String server, Map<String, Integer> firstCalls) {
		List<Line> failures = this.ledger.about(Kind.FAILED, call);
		if (failures.isEmpty() && this.ledger.about(Kind.SUCCEEDED, call).isEmpty()) {
			return List.of("has not ended");
		}
		boolean mayBeLost = this.killed.contains(server);
		if (!failures.isEmpty() && !mayBeLost) {
			return List.of("failed with " + failures.get(0).entry().detail());
		}
		List<String> violations = new ArrayList<>();
		for (String receiver : this.receivers) {
			boolean hasJoined = hasJoined(receiver, call, firstCalls);
			for (Kind kind : List.of(Kind.EVICTION, Kind.EVENT, Kind.MESSAGE)) {
				long count = this.ledger.count(receiver, kind, call);
				boolean isDuplicate = count > 1 && (kind != Kind.EVICTION || receiver.equals(server)
						|| unexplainedRepetitions(receiver, call) > REPETITIONS_OF_A_DELAYED_EVICTION);
				if (isDuplicate || (count == 0 && hasJoined && !mayBeLost)) {
					violations.add(receiver + " has received its " + kind + " " + count + " times");
				}
			}
		}
		for (Line line : this.ledger.about(Kind.UNANSWERED, call)) {
			String[] memberAndReason = line.entry().detail().split(" ", 2);
			String member = this.ledger.instanceAt(memberAndReason[0], line.position());
			if (!this.killed.contains(member)) {
				violations.add("the request to " + member + " failed with " + memberAndReason[1]);
			}
		}
		return List.copyOf(violations);
	}

	/**
	 * Returns how many repetitions of a call's eviction exceed the evictions that it may
	 * have overtaken. An eviction is repeated only when an earlier one of the same server
	 * arrives for the first time, or after a clear, which the empty cache of this
	 * application never needs.
	 */
	private long unexplainedRepetitions(String receiver, int call) {
		long repetitions = this.ledger.count(receiver, Kind.EVICTION, call) - 1;
		if (repetitions <= 0) {
			return 0;
		}
		String server = serverOf(call);
		int arrival = firstEviction(receiver, call);
		return repetitions - callsThatMayEvictBefore(call)
			.filter((other) -> firstEviction(receiver, other) > arrival && serverOf(other).equals(server))
			.count();
	}

	/** Calls overlap, and each evicts at its end. */
	private IntStream callsThatMayEvictBefore(int call) {
		int end = this.ledger.about(Kind.SUCCEEDED, call)
			.stream()
			.mapToInt(Line::position)
			.min()
			.orElse(Integer.MAX_VALUE);
		return this.ledger.all(Kind.CALLED)
			.stream()
			.filter((line) -> line.position() < end)
			.mapToInt((line) -> Integer.parseInt(line.entry().subject()));
	}

	/** Returns the position of a call's first eviction on an instance, or -1. */
	private int firstEviction(String receiver, int call) {
		return this.ledger.about(Kind.EVICTION, call)
			.stream()
			.filter((line) -> line.instance().equals(receiver))
			.mapToInt(Line::position)
			.min()
			.orElse(-1);
	}

	private static boolean hasJoined(String instance, int call, Map<String, Integer> firstCalls) {
		return call - JOINING_CALLS >= firstCalls.getOrDefault(instance, Integer.MAX_VALUE);
	}

	/** Returns the violations among the ascending trigger times of committed runs. */
	List<String> checkJobRuns(List<Long> triggers) {
		List<String> violations = new ArrayList<>();
		for (int i = 1; i < triggers.size(); i++) {
			long gap = triggers.get(i) - triggers.get(i - 1);
			if (gap == 0) {
				violations.add("the job ran twice for the trigger " + triggers.get(i));
			}
			else if (gap > Billing.PERIOD_SECONDS && this.killed.isEmpty()) {
				violations.add("the job did not run for " + gap + " s before the trigger " + triggers.get(i));
			}
		}
		return violations;
	}

}
