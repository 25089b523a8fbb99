package io.membership.swim.state;

import java.time.Duration;

import io.membership.Evidence;
import io.membership.MemberUri;
import org.jspecify.annotations.Nullable;

/**
 * Holds the rarely set fields of one member. The {@link MemberTable} stores an instance
 * only while at least one field is set, which saves memory in a large cluster. Modify an
 * instance only through {@link MemberTable#updateFlags}.
 * <p>
 * When the table removes a member, it also removes the member's flags. A class that sets
 * a flag therefore does not have to clear the flag for a removed member.
 */
public final class MemberFlags {

	/** The shared instance for members without flags, and for non-members. */
	static final MemberFlags EMPTY = new MemberFlags();

	/** The evidence for the member's last status change or restart. */
	private @Nullable Evidence evidence;

	/** Whether the payload is missing or belongs to an earlier incarnation. */
	private boolean payloadOutdated;

	/**
	 * Whether the member's boot id may be outdated. The id may be outdated if it was
	 * received with an earlier incarnation of the member.
	 */
	private boolean bootIdOutdated;

	/**
	 * Whether the member's state may be outdated because this node was paused for a long
	 * time. The flag is cleared when the state is confirmed. See {@code PauseRecovery}.
	 */
	private boolean stale;

	/**
	 * Whether a node of another cluster has used the member's URI, see
	 * {@code ForeignClusterFilter}.
	 */
	private boolean foreign;

	/**
	 * Whether the lifeline to the member broke, and the member has not responded since.
	 */
	private boolean lifelineBroken;

	/**
	 * The time at which the member last sent a packet that this node could not decrypt.
	 */
	private @Nullable Long nonDecryptableNanos;

	/**
	 * The member that relayed the last ACK, if this node cannot reach the member
	 * directly.
	 */
	private @Nullable MemberUri via;

	/**
	 * The time at which this node first noticed that it and the member have different
	 * member lists. See {@code MemberListDivergenceTracker}.
	 */
	private @Nullable Long divergedSinceNanos;

	public @Nullable Evidence evidence() {
		return this.evidence;
	}

	void setEvidence(@Nullable Evidence evidence) {
		this.evidence = evidence;
	}

	public boolean isPayloadOutdated() {
		return this.payloadOutdated;
	}

	void setPayloadOutdated(boolean payloadOutdated) {
		this.payloadOutdated = payloadOutdated;
	}

	boolean isBootIdOutdated() {
		return this.bootIdOutdated;
	}

	void setBootIdOutdated(boolean bootIdOutdated) {
		this.bootIdOutdated = bootIdOutdated;
	}

	boolean isStale() {
		return this.stale;
	}

	public void setStale(boolean stale) {
		this.stale = stale;
	}

	public boolean isForeign() {
		return this.foreign;
	}

	public void setForeign(boolean foreign) {
		this.foreign = foreign;
	}

	public boolean isLifelineBroken() {
		return this.lifelineBroken;
	}

	public void setLifelineBroken(boolean lifelineBroken) {
		this.lifelineBroken = lifelineBroken;
	}

	public void setNonDecryptableNanos(@Nullable Long nonDecryptableNanos) {
		this.nonDecryptableNanos = nonDecryptableNanos;
	}

	public @Nullable MemberUri via() {
		return this.via;
	}

	public void setVia(@Nullable MemberUri via) {
		this.via = via;
	}

	public @Nullable Long divergedSinceNanos() {
		return this.divergedSinceNanos;
	}

	public void setDivergedSinceNanos(@Nullable Long divergedSinceNanos) {
		this.divergedSinceNanos = divergedSinceNanos;
	}

	boolean isEmpty() {
		return this.evidence == null && !this.payloadOutdated && !this.bootIdOutdated && !this.stale && !this.foreign
				&& !this.lifelineBroken && this.nonDecryptableNanos == null && this.via == null
				&& this.divergedSinceNanos == null;
	}

	/**
	 * Returns whether the member sent a packet within the given time that this node could
	 * not decrypt.
	 */
	public boolean isNonDecryptable(long nowNanos, Duration within) {
		return this.nonDecryptableNanos != null && nowNanos - this.nonDecryptableNanos <= within.toNanos();
	}

}
