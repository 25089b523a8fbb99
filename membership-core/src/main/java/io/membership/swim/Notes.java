package io.membership.swim;

import java.time.Duration;

import org.jspecify.annotations.Nullable;

import io.membership.Evidence;
import io.membership.MemberUri;

/**
 * Holds per-member state that only few members have at any time. The {@link MemberTable}
 * stores an instance only while a field is set, which saves memory in a large cluster.
 * The instance is removed together with its member, so other classes need no cleanup.
 * Modify it only through {@link MemberTable#note}.
 */
final class Notes {

	/** The shared instance for members without flags, and for non-members. */
	static final Notes BLANK = new Notes();

	/** The evidence for the member's last status change or restart. */
	private @Nullable Evidence evidence;

	/** Whether the payload is missing or belongs to an earlier incarnation. */
	private boolean payloadUntold;

	/** Whether the boot id belongs to an earlier incarnation. */
	private boolean bootIdUntold;

	/**
	 * Whether the member's state has not been confirmed since a long pause of this node,
	 * see {@code Recollection}.
	 */
	private boolean stale;

	/**
	 * Whether a node of another cluster has used the member's URI, see {@code Hearsay}.
	 */
	private boolean foreign;

	/**
	 * Whether the member's lifeline (idle TCP connection for crash detection) broke, and
	 * the member has not responded since.
	 */
	private boolean severed;

	/** When the last non-decryptable packet from the member arrived. */
	private @Nullable Long unreadableNanos;

	/**
	 * The member that relayed the last ACK, if this node cannot reach the member
	 * directly.
	 */
	private @Nullable MemberUri via;

	/**
	 * Since when the member's digest has differed from this node's digest, see {@code
	 * Divergence}.
	 */
	private @Nullable Long differingNanos;

	@Nullable Evidence evidence() {
		return this.evidence;
	}

	void setEvidence(@Nullable Evidence evidence) {
		this.evidence = evidence;
	}

	boolean isPayloadUntold() {
		return this.payloadUntold;
	}

	void setPayloadUntold(boolean payloadUntold) {
		this.payloadUntold = payloadUntold;
	}

	boolean isBootIdUntold() {
		return this.bootIdUntold;
	}

	void setBootIdUntold(boolean bootIdUntold) {
		this.bootIdUntold = bootIdUntold;
	}

	boolean isStale() {
		return this.stale;
	}

	void setStale(boolean stale) {
		this.stale = stale;
	}

	boolean isForeign() {
		return this.foreign;
	}

	void setForeign(boolean foreign) {
		this.foreign = foreign;
	}

	boolean isSevered() {
		return this.severed;
	}

	void setSevered(boolean severed) {
		this.severed = severed;
	}

	void setUnreadableNanos(@Nullable Long unreadableNanos) {
		this.unreadableNanos = unreadableNanos;
	}

	@Nullable MemberUri via() {
		return this.via;
	}

	void setVia(@Nullable MemberUri via) {
		this.via = via;
	}

	@Nullable Long differingNanos() {
		return this.differingNanos;
	}

	void setDifferingNanos(@Nullable Long differingNanos) {
		this.differingNanos = differingNanos;
	}

	boolean isBlank() {
		return this.evidence == null && !this.payloadUntold && !this.bootIdUntold && !this.stale && !this.foreign
				&& !this.severed && this.unreadableNanos == null && this.via == null && this.differingNanos == null;
	}

	/**
	 * Returns whether a non-decryptable packet from the member arrived within the given
	 * time.
	 */
	boolean isUnreadable(long nowNanos, Duration within) {
		return this.unreadableNanos != null && nowNanos - this.unreadableNanos <= within.toNanos();
	}

}
