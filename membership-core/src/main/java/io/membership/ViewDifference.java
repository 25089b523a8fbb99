package io.membership;

import org.jspecify.annotations.Nullable;

/**
 * A member about which two nodes disagree, as reported by {@link Membership#compareWith}.
 * Members that have failed or left are treated as absent, because nodes reap them at
 * different times. If both nodes have the same status and incarnation for the member,
 * they disagree about its metadata (payload).
 *
 * @param uri the member's URI
 * @param here the status on this node, or {@code null} if the member is absent
 * @param there the status on the other node, or {@code null} if the member is absent
 * @param incarnationHere the incarnation on this node, or 0 if the member is absent
 * @param incarnationThere the incarnation on the other node, or 0 if the member is absent
 */
public record ViewDifference(MemberUri uri, @Nullable MemberStatus here, @Nullable MemberStatus there,
		long incarnationHere, long incarnationThere) {

}
