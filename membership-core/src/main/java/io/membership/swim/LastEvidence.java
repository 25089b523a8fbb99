package io.membership.swim;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

import org.jspecify.annotations.Nullable;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.message.Rumor;
import io.membership.message.Supplement;

/**
 * Why this node changed its mind about members, for those who ask later. Kept only of
 * those about whom it did: of most members nothing is known but that they are alive, and
 * a large mesh shall cost no more for it.
 */
final class LastEvidence {

	/** Beyond that, who accused a member is not kept. */
	private static final int MOST_BYTES = 2 << 20;

	private final Map<MemberUri, Evidence> lastChange = new HashMap<>();

	private int bytes;

	/**
	 * Adds to the evidence for a rumor what this node knows besides: who accuses the
	 * member, and what became of that.
	 * @param before what was known of the member, or {@code null}
	 * @param suspicion the suspicion that the rumor ends or replaces, or {@code null}
	 */
	static Evidence complete(Evidence evidence, Rumor rumor, @Nullable Rumor before, @Nullable Suspicion suspicion,
			long nowNanos) {
		if (rumor.status() == MemberStatus.SUSPECT) {
			return evidence.accusedBy(rumor.supplement().accusers(), rumor.supplement().refused());
		}
		Evidence complete = isOfAnotherProcess(evidence, rumor, before) ? evidence.afterRestart()
				: isRefutation(evidence, rumor, before) ? evidence.because(Cause.REFUTATION) : evidence;
		Evidence ending = (suspicion != null) ? complete.accusedBy(suspicion.accusers(), suspicion.refused())
			.after(Duration.ofNanos(nowNanos - suspicion.begunNanos())) : complete;
		return ending.accusedBy(rumor.supplement().accusers(), rumor.supplement().refused());
	}

	/** Who was killed and is back contradicts nobody who missed it. */
	static boolean isOfAnotherProcess(Evidence evidence, Rumor rumor, @Nullable Rumor before) {
		return isHearsay(evidence) && before != null && before.bootId() != Supplement.UNKNOWN
				&& rumor.bootId() != Supplement.UNKNOWN && rumor.bootId() != before.bootId();
	}

	/** Who has left and is alive again came back; that contradicts nobody, either. */
	private static boolean isRefutation(Evidence evidence, Rumor rumor, @Nullable Rumor before) {
		return isHearsay(evidence) && rumor.isAlive() && before != null && !before.isAlive()
				&& before.status() != MemberStatus.LEFT;
	}

	private static boolean isHearsay(Evidence evidence) {
		return evidence.cause() == Cause.RUMOR || evidence.cause() == Cause.SYNC;
	}

	/** Keeps evidence if it is of a change that somebody may ask about. */
	void keep(Rumor known, @Nullable Rumor before, Evidence evidence) {
		if (evidence.restarted() || ((before != null) ? before.status() != known.status() : !known.isAlive())) {
			forget(known.uri());
			Evidence kept = (this.bytes + bytesOf(evidence) <= MOST_BYTES) ? evidence
					: Evidence.reported(evidence.cause(), evidence.reporter());
			this.lastChange.put(known.uri(), kept);
			this.bytes += bytesOf(kept);
		}
	}

	void forget(MemberUri member) {
		Evidence last = this.lastChange.remove(member);
		this.bytes -= (last != null) ? bytesOf(last) : 0;
	}

	private static int bytesOf(Evidence evidence) {
		return Rumor.bytesOf(evidence.accusers()) + Rumor.bytesOf(evidence.refused());
	}

	/**
	 * Returns why the status of a member last changed, or how it became known that it
	 * restarted; {@code null} if neither happened.
	 */
	@Nullable Evidence of(MemberUri member) {
		return this.lastChange.get(member);
	}

}
