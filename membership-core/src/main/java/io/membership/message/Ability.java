package io.membership.message;

import org.jspecify.annotations.Nullable;

import io.membership.MembershipExtension;
import io.membership.MembershipOptions;

/**
 * What a node understands beyond the reference. It is told to others as a number with one
 * bit each, so bits keep their meaning for ever: 8 is taken by lifelines at a fixed port,
 * which members of an earlier version announce.
 */
public enum Ability {

	/** Sends and understands NACK. */
	NEGATIVE_ACKS(1, MembershipExtension.NEGATIVE_ACKS),

	/** Understands GOSSIP. */
	GOSSIP(2, MembershipExtension.GOSSIP),

	/** Understands short probes, view digests and their exchange. */
	VIEW_DIGEST(4, MembershipExtension.VIEW_DIGEST),

	/** Keeps lifelines by invitation. */
	LIFELINES(32, null),

	/** Passes published events on, and asks for those that it missed. */
	PUBLICATIONS(16, MembershipExtension.GOSSIP);

	private final int bit;

	private final @Nullable MembershipExtension extension;

	Ability(int bit, @Nullable MembershipExtension extension) {
		this.extension = extension;
		this.bit = bit;
	}

	/** Whether the extension is on that it needs, if it needs one. */
	public boolean isAllowedBy(MembershipOptions options) {
		return this.extension == null || options.uses(this.extension);
	}

	public int bit() {
		return this.bit;
	}

	public boolean isIn(int abilities) {
		return abilities != Supplement.UNKNOWN && (abilities & this.bit) != 0;
	}

}
