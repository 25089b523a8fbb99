package io.membership.wire;

import io.membership.DropReason;
import org.jspecify.annotations.Nullable;

/**
 * The result of decrypting a packet: the plaintext, a drop reason, or both.
 */
public final class Opened {

	private final byte @Nullable [] plain;

	private final @Nullable DropReason reason;

	private final long cluster;

	private final @Nullable ReplayWindow window;

	private Opened(byte @Nullable [] plain, @Nullable DropReason reason, long cluster, @Nullable ReplayWindow window) {
		this.plain = plain;
		this.reason = reason;
		this.cluster = cluster;
		this.window = window;
	}

	static Opened of(byte[] plain) {
		return new Opened(plain, null, 0, null);
	}

	/**
	 * Returns the result for a packet that the sender's replay window has just accepted.
	 */
	static Opened numbered(byte[] plain, ReplayWindow window) {
		return new Opened(plain, null, 0, window);
	}

	static Opened dropped(DropReason reason) {
		return new Opened(null, reason, 0, null);
	}

	/**
	 * Returns the result for a packet from another cluster. Its plaintext serves only to
	 * identify the sender.
	 */
	static Opened foreign(byte[] plain, long cluster) {
		return new Opened(plain, DropReason.OTHER_CLUSTER, cluster, null);
	}

	/** Returns the encoded message, or {@code null} if the packet was not decrypted. */
	byte @Nullable [] plain() {
		return this.plain;
	}

	/** Returns the drop reason, or {@code null} if the packet is accepted. */
	@Nullable DropReason reason() {
		return this.reason;
	}

	/**
	 * Returns the sender's replay window, or {@code null} if the packet has no sequence
	 * number.
	 */
	@Nullable ReplayWindow window() {
		return this.window;
	}

	/** Returns the cluster name tag of a packet from another cluster. */
	long cluster() {
		return this.cluster;
	}

}
