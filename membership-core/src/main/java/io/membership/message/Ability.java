package io.membership.message;

/**
 * What a node understands beyond the reference. It is told to others as a number with one
 * bit each, so bits keep their meaning for ever.
 */
public enum Ability {

	/** Sends and understands NACK. */
	NEGATIVE_ACKS(1),

	/** Understands GOSSIP. */
	GOSSIP(1 << 1),

	/** Understands short probes, view digests and their exchange. */
	VIEW_DIGEST(1 << 2),

	/** Keeps lifelines by invitation. The bit 8 stands for those at a fixed port. */
	LIFELINES(1 << 5),

	/** Passes published events on, and asks for those that it missed. */
	PUBLICATIONS(1 << 4);

	private final int bit;

	Ability(int bit) {
		this.bit = bit;
	}

	public int bit() {
		return this.bit;
	}

	public boolean isIn(int abilities) {
		return abilities != Supplement.UNKNOWN && (abilities & this.bit) != 0;
	}

}
