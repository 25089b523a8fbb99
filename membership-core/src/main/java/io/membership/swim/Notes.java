package io.membership.swim;

import java.time.Duration;

import org.jspecify.annotations.Nullable;

import io.membership.Evidence;
import io.membership.MemberUri;

/**
 * What is rare about a member. It stands beside the member in the {@link MemberTable} for
 * as long as it is not blank, and goes when the member goes: no part has to forget
 * anybody, and a large mesh costs no more for it. Written only through
 * {@link MemberTable#note}.
 */
final class Notes {

	/** Those of most members, and of all strangers. */
	static final Notes BLANK = new Notes();

	/** Why its status last changed, or how it became known that it restarted. */
	private @Nullable Evidence evidence;

	/** Whether the payload is still that of an earlier incarnation, or missing. */
	private boolean payloadUntold;

	/** The same of the boot id. */
	private boolean bootIdUntold;

	/** Whether nothing was heard of it since a long pause, see {@code Recollection}. */
	private boolean stale;

	/** Whether one of another mesh spoke in its name, see {@code Hearsay}. */
	private boolean foreign;

	/** Its lifeline broke, and it has given no sign of life since. */
	private boolean severed;

	/** When something last came from it that could not be read. */
	private @Nullable Long unreadableNanos;

	/** Through whom it last answered, if this node does not reach it itself. */
	private @Nullable MemberUri via;

	/** Since when it tells another digest than this node's, see {@code Divergence}. */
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

	/** Whether something came from it within a time that could not be read. */
	boolean isUnreadable(long nowNanos, Duration within) {
		return this.unreadableNanos != null && nowNanos - this.unreadableNanos <= within.toNanos();
	}

}
