package io.membership.swim;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

import org.jspecify.annotations.Nullable;

import io.membership.Evidence;
import io.membership.Member;
import io.membership.message.Rumor;
import io.membership.message.Supplement;

/**
 * An immutable snapshot of this node's knowledge about one member.
 *
 * @param known the member's gossiped state
 * @param timestampMicros when the member last responded or was updated, in microseconds
 * since the epoch
 * @param contact the measurements from direct exchanges with the member
 * @param evidence the evidence for the last status change, or {@code null} if the status
 * has not changed
 */
public record Sighting(Rumor known, long timestampMicros, Contact contact, @Nullable Evidence evidence) {

	/**
	 * Converts this snapshot to the public API type.
	 * @return the member
	 */
	public Member toMember() {
		Instant timestamp = Instant.EPOCH.plus(this.timestampMicros, ChronoUnit.MICROS);
		long bootId = this.known.bootId();
		return new Member(this.known.uri(), this.known.status(), this.known.incarnation(), this.known.content(),
				timestamp, this.contact.clockDelta(), this.contact.roundTripTime(), this.evidence,
				(bootId != Supplement.UNKNOWN) ? bootId : null);
	}

}
