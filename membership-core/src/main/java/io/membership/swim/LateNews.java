package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

import io.membership.MemberUri;
import io.membership.message.Rumor;

/**
 * Remembers which members have changed recently. Anti-entropy sends these changes to
 * peers that cannot compare digests, which would otherwise receive each update only by
 * chance.
 * <p>
 * Entries are kept in two generations, for between one and two times {@link #LIFETIME}.
 * They therefore need no timestamps, and take only a few bytes each when a node joins a
 * cluster of thousands.
 */
final class LateNews {

	/**
	 * Long enough for a peer that syncs with random members to receive an update with
	 * near certainty.
	 */
	static final Duration LIFETIME = Duration.ofMinutes(1);

	/** The size limit of one generation. Further updates are not recorded. */
	private static final int MOST_BYTES = 2 << 20;

	/** The current generation. It may contain duplicates. */
	private ArrayList<MemberUri> latest = new ArrayList<>(0);

	private List<MemberUri> earlier = new ArrayList<>(0);

	private long latestSinceNanos;

	private int latestBytes;

	void add(MemberUri member, long nowNanos) {
		age(nowNanos);
		if (size() == 0) {
			this.latestSinceNanos = nowNanos;
		}
		if (this.latestBytes < MOST_BYTES) {
			this.latestBytes += Rumor.bytesOf(List.of(member));
			this.latest.add(member);
		}
	}

	/** Drops the expired generation and releases unused memory. */
	void expire(long nowNanos) {
		age(nowNanos);
		this.latest.trimToSize();
	}

	private void age(long nowNanos) {
		if (nowNanos - this.latestSinceNanos >= LIFETIME.toNanos() && size() > 0) {
			this.latest.trimToSize();
			this.earlier = this.latest;
			this.latestBytes = 0;
			this.latest = new ArrayList<>(0);
			this.latestSinceNanos = nowNanos;
		}
	}

	/** Returns the number of entries, including duplicates. */
	int size() {
		return this.latest.size() + this.earlier.size();
	}

	Set<MemberUri> members() {
		Set<MemberUri> members = new LinkedHashSet<>(this.earlier);
		members.addAll(this.latest);
		return members;
	}

}
