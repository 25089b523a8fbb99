package io.membership.swim.sync;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

import io.membership.MemberUri;
import io.membership.packet.Rumor;

/**
 * Remembers which members have changed recently. Anti-entropy sends the states of these
 * members to peers that cannot compare member list digests. Such a peer otherwise gets
 * only random samples of the member list, and could miss a change for a long time.
 * <p>
 * The entries are kept in two lists, called generations. New entries go into the current
 * generation. After each {@link #LIFETIME}, the previous generation is dropped, and the
 * current generation takes its place. The entries therefore need no timestamps. That
 * saves memory when a node joins a cluster of thousands of members.
 */
public final class RecentlyChangedMembers {

	/**
	 * The minimum time for which a change is remembered. Within this time, a peer that
	 * syncs with random members almost certainly receives the change.
	 */
	public static final Duration LIFETIME = Duration.ofMinutes(1);

	/** The size limit of one generation. Further updates are not recorded. */
	private static final int MAX_BYTES = 2 << 20;

	/** The current generation. It may contain duplicates. */
	private ArrayList<MemberUri> current = new ArrayList<>(0);

	private List<MemberUri> previous = new ArrayList<>(0);

	private long currentSinceNanos;

	private int currentBytes;

	public void add(MemberUri member, long nowNanos) {
		rotate(nowNanos);
		if (size() == 0) {
			this.currentSinceNanos = nowNanos;
		}
		if (this.currentBytes < MAX_BYTES) {
			this.currentBytes += Rumor.bytesOf(List.of(member));
			this.current.add(member);
		}
	}

	/** Drops the expired generation and releases unused memory. */
	void expire(long nowNanos) {
		rotate(nowNanos);
		this.current.trimToSize();
	}

	private void rotate(long nowNanos) {
		if (nowNanos - this.currentSinceNanos >= LIFETIME.toNanos() && size() > 0) {
			this.current.trimToSize();
			this.previous = this.current;
			this.currentBytes = 0;
			this.current = new ArrayList<>(0);
			this.currentSinceNanos = nowNanos;
		}
	}

	/** Returns the number of entries, including duplicates. */
	public int size() {
		return this.current.size() + this.previous.size();
	}

	Set<MemberUri> members() {
		Set<MemberUri> members = new LinkedHashSet<>(this.previous);
		members.addAll(this.current);
		return members;
	}

}
