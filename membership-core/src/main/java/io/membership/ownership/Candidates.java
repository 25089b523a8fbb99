package io.membership.ownership;

import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

import io.membership.Member;
import io.membership.MemberRemovedEvent;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipEvent;
import io.membership.Ownership;
import io.membership.ownership.Candidate.Presence;

/**
 * Tracks the members that participate in at least one job. The protocol thread updates
 * the table, and any thread may read it.
 */
final class Candidates {

	private final Map<MemberUri, Candidate> byUri = new ConcurrentHashMap<>(0);

	/** The dead and removed candidates, oldest first. */
	private final Queue<Candidate> gone = new ConcurrentLinkedQueue<>();

	private final AtomicLong changes = new AtomicLong();

	/**
	 * The cached array of candidates. Readers rebuild it lazily, so an update takes
	 * constant time.
	 */
	private volatile Listing listing = new Listing(0, new Candidate[0]);

	/** Returns all candidates in a shared array, which the caller must not modify. */
	Candidate[] all() {
		long current = this.changes.get();
		Listing last = this.listing;
		if (last.changes != current) {
			last = new Listing(current, this.byUri.values().toArray(Candidate[]::new));
			this.listing = last;
		}
		return last.all;
	}

	void clear() {
		this.byUri.clear();
		this.gone.clear();
		this.changes.incrementAndGet();
	}

	/**
	 * Applies a membership event. A member that left or stopped participating is removed
	 * immediately. A dead member is kept until the handover delay has passed.
	 */
	void change(MembershipEvent event, long nowNanos, long handOverNanos) {
		Member member = event.member();
		Shares shares = Shares.fromPayload(member.payload().get(Ownership.PAYLOAD_KEY));
		Candidate before = this.byUri.get(member.uri());
		if (before == null && shares.isEmpty()) {
			return;
		}
		boolean isOut = member.status() == MemberStatus.LEFT || shares.isEmpty();
		Presence presence = (event instanceof MemberRemovedEvent) ? Presence.GONE : presence(member.status());
		for (Candidate first = this.gone.peek(); first != null
				&& !first.mayOwn(nowNanos, handOverNanos); first = this.gone.peek()) {
			this.gone.poll();
			this.byUri.computeIfPresent(first.uri(),
					(uri, known) -> known.mayOwn(nowNanos, handOverNanos) ? known : null);
		}
		if (!isOut && (before != null || presence != Presence.GONE)) {
			Candidate after = (before != null) ? before.with(shares, presence, nowNanos)
					: new Candidate(member.uri(), shares, presence, nowNanos);
			this.byUri.put(after.uri(), after);
			if (presence == Presence.GONE) {
				this.gone.add(after);
			}
		}
		else {
			this.byUri.remove(member.uri());
		}
		this.changes.incrementAndGet();
	}

	private static Presence presence(MemberStatus status) {
		return switch (status) {
			case ALIVE -> Presence.THERE;
			case SUSPECT -> Presence.SUSPECTED;
			case DEAD, NON_DECRYPTABLE, LEFT -> Presence.GONE;
		};
	}

	/** The candidates at one version of the table. */
	@SuppressWarnings("ArrayRecordComponent") // Readers iterate without allocating
	private record Listing(long changes, Candidate[] all) {
	}

}
