package io.membership.diagnostics;

import java.util.List;

import io.membership.MemberUri;

/**
 * How the keys of one job are divided, according to this node's member list.
 *
 * @param participants the members to which keys are assigned, in no particular order
 * @param hasQuorum whether the job requires no quorum, or enough members take part and
 * respond
 * @param isClaiming whether this node waits for others to release keys to it
 */
public record KeyAssignment(List<Participant> participants, boolean hasQuorum, boolean isClaiming) {

	/** The assignment of a job in which no member takes part. */
	public static final KeyAssignment NONE = new KeyAssignment(List.of(), false, false);

	/**
	 * A member whose share of the keys is proportional to its weight.
	 *
	 * @param uri the member
	 * @param weight the weight that it has announced
	 * @param hasFailed whether it was declared dead so recently that its keys have not
	 * moved yet
	 */
	public record Participant(MemberUri uri, int weight, boolean hasFailed) {
	}

}
