package io.membership.spring.boot.autoconfigure.deployment;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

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

	/** Returns the violations among a range of calls, including what is still missing. */
	List<String> checkCalls(int first, int last) {
		Map<String, Integer> firstCalls = new HashMap<>(Map.of(ForkedDeployment.CALLER, -JOINING_CALLS));
		for (Line route : this.ledger.all(Kind.ROUTED)) {
			firstCalls.merge(this.ledger.instanceAt(route.entry().detail()), Integer.valueOf(route.entry().subject()),
					Math::min);
		}
		List<String> violations = new ArrayList<>();
		for (String receiver : this.receivers) {
			if (!firstCalls.containsKey(receiver)) {
				violations.add(receiver + " has received no call");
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
		return routes.isEmpty() ? "no instance" : this.ledger.instanceAt(routes.get(0).entry().detail());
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
				// An eviction is applied again after an earlier one that it has overtaken
				boolean isDuplicate = count > 1 && kind != Kind.EVICTION;
				if (isDuplicate || (count == 0 && hasJoined && !mayBeLost)) {
					violations.add(receiver + " has received its " + kind + " " + count + " times");
				}
			}
		}
		for (Line line : this.ledger.about(Kind.UNANSWERED, call)) {
			String[] memberAndReason = line.entry().detail().split(" ", 2);
			String member = this.ledger.instanceAt(memberAndReason[0]);
			if (!this.killed.contains(member)) {
				violations.add("the request to " + member + " failed with " + memberAndReason[1]);
			}
		}
		return violations;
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
