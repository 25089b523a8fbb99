package io.membership.spring.boot.autoconfigure.dashboard;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.MembershipState;
import io.membership.Stranger;
import org.jspecify.annotations.Nullable;

/**
 * How far this node's view can be trusted: who shares it, and what the node itself lacks.
 *
 * @param agreeing how many others see the mesh as this node does
 * @param differing the others that see it differently
 * @param duplicateUri whether another process has this node's URI
 * @param unansweredFor for how long nobody has answered this node, if somebody should
 * @param strangers who sends datagrams in vain
 * @param byTcp who is reached by TCP
 */
record Outlook(int agreeing, List<MemberUri> differing, boolean duplicateUri, @Nullable Duration unansweredFor,
		List<Stranger> strangers, List<MemberUri> byTcp) {

	static Outlook of(Membership membership) {
		Map<MemberUri, Boolean> agreement = membership.agreement();
		List<MemberUri> differing = agreement.entrySet()
			.stream()
			.filter((opinion) -> !opinion.getValue())
			.map(Map.Entry::getKey)
			.sorted()
			.toList();
		MembershipState state = membership.state();
		return new Outlook(agreement.size() - differing.size(), differing, state.duplicateUri(), state.unansweredFor(),
				membership.strangers(), List.copyOf(membership.reachedByTcp()));
	}

}
