package io.membership.wire.encryption;

import io.membership.DropReason;
import org.jspecify.annotations.Nullable;

/**
 * The result of decrypting a packet: the plaintext, or the reason why the packet is
 * dropped. The result for a packet from another cluster has both. That packet is dropped,
 * but its plaintext is still read to find out who sent it.
 */
public final class DecryptionResult {

	private final byte @Nullable [] plaintext;

	private final @Nullable DropReason reason;

	private final long clusterTag;

	private final @Nullable ReplayWindow window;

	private DecryptionResult(byte @Nullable [] plaintext, @Nullable DropReason reason, long clusterTag,
			@Nullable ReplayWindow window) {
		this.plaintext = plaintext;
		this.reason = reason;
		this.clusterTag = clusterTag;
		this.window = window;
	}

	static DecryptionResult of(byte[] plaintext) {
		return new DecryptionResult(plaintext, null, 0, null);
	}

	/**
	 * Returns the result for a packet that has passed the replay check.
	 * @param window the record of the sequence numbers received from the packet's sender
	 */
	static DecryptionResult sequenced(byte[] plaintext, ReplayWindow window) {
		return new DecryptionResult(plaintext, null, 0, window);
	}

	static DecryptionResult dropped(DropReason reason) {
		return new DecryptionResult(null, reason, 0, null);
	}

	/**
	 * Returns the result for a packet from another cluster. Its plaintext serves only to
	 * identify the sender.
	 */
	static DecryptionResult otherCluster(byte[] plaintext, long clusterTag) {
		return new DecryptionResult(plaintext, DropReason.OTHER_CLUSTER, clusterTag, null);
	}

	/** Returns the encoded message, or {@code null} if the packet was not decrypted. */
	public byte @Nullable [] plaintext() {
		return this.plaintext;
	}

	/** Returns the drop reason, or {@code null} if the packet is accepted. */
	public @Nullable DropReason reason() {
		return this.reason;
	}

	/**
	 * Returns the sender's replay window, or {@code null} if the packet has no sequence
	 * number.
	 */
	public @Nullable ReplayWindow window() {
		return this.window;
	}

	/**
	 * Returns the hash of the sender's cluster name, if the packet comes from another
	 * cluster.
	 */
	public long clusterTag() {
		return this.clusterTag;
	}

}
