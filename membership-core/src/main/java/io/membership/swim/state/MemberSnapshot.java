package io.membership.swim.state;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

import io.membership.Evidence;
import io.membership.Member;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of this node's knowledge about one member.
 *
 * @param state the member's gossiped state
 * @param timestampMicros when the member last responded or was updated, in microseconds
 * since the epoch
 * @param measurements the measurements from direct exchanges with the member
 * @param evidence the evidence for the last status change, or {@code null} if the status
 * has not changed
 */
public record MemberSnapshot(Rumor state, long timestampMicros, PeerMeasurements measurements,
		@Nullable Evidence evidence) {

	/**
	 * Converts this snapshot to the public API type.
	 * @return the member
	 */
	public Member toMember() {
		Instant timestamp = Instant.EPOCH.plus(this.timestampMicros, ChronoUnit.MICROS);
		long bootId = this.state.bootId();
		return new Member(this.state.uri(), this.state.status(), this.state.incarnation(), this.state.content(),
				timestamp, this.measurements.clockDelta(), this.measurements.roundTripTime(), this.evidence,
				(bootId != RumorExtensionFields.UNKNOWN) ? bootId : null);
	}

}
