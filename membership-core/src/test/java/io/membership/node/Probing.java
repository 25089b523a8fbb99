package io.membership.node;

import java.util.stream.IntStream;

import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.ProbeResult;

/**
 * Probes on real sockets, where a busy machine may not answer within a short ack timeout.
 */
final class Probing {

	private Probing() {
	}

	/** Tells whether somebody answers a node sooner or later. */
	static boolean reaches(Membership node, MemberUri target) {
		return reaches(node, target, 100);
	}

	/** Tells whether somebody answers one of several probes. */
	static boolean reaches(Membership node, MemberUri target, int attempts) {
		return IntStream.range(0, attempts)
			.anyMatch((attempt) -> node.probeUri(target).join() instanceof ProbeResult.Alive);
	}

}
