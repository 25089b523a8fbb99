package io.membership.swim;

import io.membership.packet.Rumor;
import io.membership.swim.state.MemberSnapshot;
import io.membership.swim.state.PeerMeasurements;

/**
 * Creates {@link MemberSnapshot} instances for tests in packages that cannot access
 * {@link PeerMeasurements}.
 */
public final class MemberSnapshots {

	private MemberSnapshots() {
	}

	/** Returns a snapshot of a member without measurements. */
	public static MemberSnapshot of(Rumor known, long timestampMicros) {
		return new MemberSnapshot(known, timestampMicros, PeerMeasurements.NONE, null);
	}

}
