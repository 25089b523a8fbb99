package io.membership.support;

import io.membership.support.manual.Manual;

/**
 * The advice with which several messages end. A step that has conditions is left to the
 * manual, so that the two cannot disagree.
 */
public final class Advice {

	/** The packet size must stay below the MTU, and be the same on all members. */
	public static final String PACKET_SIZE = Manual
		.see("troubleshooting.md#a-member-is-declared-dead-after-its-metadata-has-grown");

	/** Names the conditions for larger packets, which a network can lose. */
	public static final String METADATA_LIMIT = Manual
		.see("troubleshooting.md#the-metadata-does-not-fit-into-a-packet");

	/** A running cluster splits unless it turns encryption on in stages. */
	public static final String TURN_ON_ENCRYPTION = Manual.see("security.md#secure-a-cluster");

	/** Each stage must be complete on all members before the next begins. */
	public static final String CHANGE_CIPHER = Manual.see("security.md#change-the-cipher");

	/** A port can be opened or given up, and giving it up costs a feature. */
	public static final String PORTS = Manual.see("security.md#ports-to-open");

	/** The property to change depends on why two processes have the same address. */
	public static final String ADDRESS_CONFLICT = Manual.see("runbooks.md#membershipaddressconflict");

	/** An executor frees the listeners' thread, but can reorder the events. */
	public static final String SLOW_LISTENER = Manual.see("guide.md#when-a-listener-is-slow");

	private Advice() {
	}

	/**
	 * Returns the reason for refusing a packet size that this node's metadata exceeds.
	 * @param cause the failure of the size check
	 */
	public static String packetSizeTooSmall(Exception cause) {
		return "the packet size is too small for this node's metadata. Use a larger value if the network and all "
				+ "members allow it, or else less metadata. Cause: " + cause.getMessage() + ". " + METADATA_LIMIT;
	}

}
