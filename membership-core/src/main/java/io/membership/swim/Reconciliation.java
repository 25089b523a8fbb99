package io.membership.swim;

import java.time.Duration;
import java.util.List;

import org.jspecify.annotations.Nullable;

import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.message.Rumor;
import io.membership.message.WireFormat;

/**
 * Compares this node's view with those of others, by their digests. As long as they are
 * equal, nobody needs to be told what all know.
 * <p>
 * Decides when to exchange views with a member that answered a probe and sees the mesh
 * otherwise, and asks for it; with one at a time. Most differences are news on their way
 * that will arrive by themselves. So an exchange waits until this view has not changed
 * for a protocol period, unless the last exchange was of use, in which case others may
 * differ as much, or nobody saw the mesh alike for two periods. A node that has just
 * begun asks at once.
 * <p>
 * An exchange without use doubles the time to the next, up to the anti-entropy period: a
 * difference that no exchange removes must not cost more than the reference does.
 */
final class Reconciliation extends Part {

	/** As many parts as make differences small and the digests not too long. */
	private static final int MEMBERS_PER_PART = 8;

	/** More are not understood. */
	private static final int MOST_PARTS = 256;

	private final Dissemination dissemination;

	private final Agreement agreement;

	/** This node's digest when somebody last had the same, and nobody since another. */
	private @Nullable Long agreed;

	/** What this node knew when the exchange with the partner began. */
	private @Nullable HashedView view;

	private @Nullable MemberUri partner;

	private long lastSignNanos;

	private boolean answered;

	private boolean useful;

	/** Whether the last exchange brought anything to anybody. */
	private boolean encouraged;

	private boolean young = true;

	private @Nullable Long begunNanos;

	private Duration pause = Duration.ZERO;

	private @Nullable Long lastDigest;

	private long changedNanos;

	private @Nullable Long differingSince;

	Reconciliation(Context context, Dissemination dissemination) {
		super(context);
		this.dissemination = dissemination;
		this.agreement = new Agreement(context);
	}

	/** Forgets what was going on. */
	void stop() {
		this.partner = null;
		this.view = null;
	}

	/** Takes in the digest of somebody's view. */
	void heard(MemberUri peer, long digest) {
		if (!this.table.isSelf(peer)) {
			this.agreed = isMine(digest) ? digest : null;
			if (isPossible()) {
				this.agreement.heard(peer, this.agreed != null);
			}
		}
	}

	/** Returns who of the others sees the mesh as this node does. */
	Agreement agreement() {
		return this.agreement;
	}

	/**
	 * Whether the last of the others that was heard of sees the mesh as this node does.
	 */
	boolean isAgreed() {
		return this.agreed != null && isMine(this.agreed);
	}

	/** Whether this node compares its view with others at all. */
	boolean isPossible() {
		return this.abilities.digest() != null;
	}

	/** Whether a view is equal to this node's. */
	boolean isMine(long digest) {
		Long mine = this.abilities.digest();
		return mine != null && mine == digest;
	}

	/** Takes in the digest of one that answered. */
	void answered(MemberUri peer, long digest) {
		heard(peer, digest);
		if (this.table.isSelf(peer) || !isPossible()) {
			return;
		}
		long now = this.environment.nanoTime();
		observeView(now);
		endIfOver(now);
		if (isMine(digest)) {
			this.young = false;
			this.differingSince = null;
			this.dissemination.heardByOneMore();
			return;
		}
		if (this.differingSince == null) {
			this.differingSince = now;
		}
		if (this.partner == null && isDue(now)) {
			begin(peer, now);
		}
	}

	private void observeView(long now) {
		long digest = this.table.digest();
		if (this.lastDigest == null || this.lastDigest != digest) {
			this.lastDigest = digest;
			this.changedNanos = now;
			this.pause = options().protocolPeriod();
		}
	}

	/** An exchange is over when the partner was silent for a while. */
	private void endIfOver(long now) {
		if (this.partner == null || now - this.lastSignNanos < period() / 2) {
			return;
		}
		stop();
		if (this.answered) {
			this.encouraged = this.useful;
			Duration longest = options().antiEntropyPeriod();
			this.pause = this.useful ? options().protocolPeriod() : Durations.doubled(this.pause, longest);
		}
	}

	private boolean isDue(long now) {
		if (this.young) {
			return true;
		}
		boolean rested = this.begunNanos == null || now - this.begunNanos >= this.pause.toNanos();
		return rested && (now - this.changedNanos >= period() || this.encouraged || isLost(now));
	}

	private boolean isLost(long now) {
		return this.differingSince != null && now - this.differingSince >= 2 * period();
	}

	private long period() {
		return options().protocolPeriod().toNanos();
	}

	private void begin(MemberUri peer, long now) {
		HashedView current = HashedView.of(this.table);
		this.view = current;
		this.partner = peer;
		this.lastSignNanos = now;
		this.begunNanos = now;
		this.answered = false;
		this.useful = false;
		this.table.addresses().send(peer, question(peer, current));
	}

	/** Returns as many digests as there is room for, beside what this node is itself. */
	Message question(MemberUri peer, HashedView current) {
		WireFormat format = this.environment.format();
		int largest = options().maxPacketSize();
		int inOnePiece = format.capacity(this.environment.inOnePiece(peer, largest));
		int parts = Math.min(MOST_PARTS, Integer.highestOneBit(Math.max(1, current.size() / MEMBERS_PER_PART)));
		Message question = question(current, parts, this.table.self());
		while (format.sizeOf(question) > inOnePiece && parts > 1) {
			parts /= 2;
			question = question(current, parts, this.table.self());
		}
		return (format.sizeOf(question) <= format.capacity(largest)) ? question
				: question(current, parts, this.table.self().withoutPayload());
	}

	private Message question(HashedView current, int parts, Rumor self) {
		return new Message.SyncDigests(this.table.selfUri(), current.digests(parts), List.of(self));
	}

	/** Whether views are being exchanged with a member. */
	boolean isWith(MemberUri peer) {
		return peer.equals(this.partner);
	}

	/** Returns what this node knew in a range when the exchange began. */
	List<HashedView.Entry> within(HashedView.Range range) {
		return (this.view != null) ? this.view.within(range) : List.of();
	}

	/**
	 * Notes that the partner told something.
	 * @param wasUseful whether it was news, or this node knew better
	 */
	void progressed(boolean wasUseful) {
		this.lastSignNanos = this.environment.nanoTime();
		this.answered = true;
		this.useful |= wasUseful;
		if (wasUseful && this.partner != null) {
			this.agreement.reconciled(this.partner);
		}
		this.young = false;
	}

}
