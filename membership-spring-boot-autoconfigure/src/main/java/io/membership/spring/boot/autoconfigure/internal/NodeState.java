package io.membership.spring.boot.autoconfigure.internal;

import io.membership.Membership;
import io.membership.MembershipState;

/** Reads the state of a node that an application's test may have replaced with a mock. */
public final class NodeState {

	private NodeState() {
	}

	/** Returns whether a node runs. A mock without a state does not. */
	public static boolean isRunning(Membership node) {
		MembershipState state = node.state();
		return state != null && state.running();
	}

}
