package io.membership.wire;

import io.membership.DropReason;
import org.jspecify.annotations.Nullable;

/**
 * What a sealing makes of a datagram.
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

	/** Returns what its sender's window has just accepted. */
	static Opened numbered(byte[] plain, ReplayWindow window) {
		return new Opened(plain, null, 0, window);
	}

	static Opened dropped(DropReason reason) {
		return new Opened(null, reason, 0, null);
	}

	/** Returns what can be read, to tell whose it is, but is of another mesh. */
	static Opened foreign(byte[] plain, long cluster) {
		return new Opened(plain, DropReason.OTHER_CLUSTER, cluster, null);
	}

	/** Returns the encoded message, or {@code null} if it could not be recovered. */
	byte @Nullable [] plain() {
		return this.plain;
	}

	/** Returns why the message does not count, or {@code null} if it does. */
	@Nullable DropReason reason() {
		return this.reason;
	}

	/** Returns the window of its sender, or {@code null} if it has no number. */
	@Nullable ReplayWindow window() {
		return this.window;
	}

	/** Returns the tag of the mesh of a message that does not count. */
	long cluster() {
		return this.cluster;
	}

}
