package io.membership.swim;

import java.util.HashMap;
import java.util.Map;

import io.membership.MemberUri;

/**
 * Who sees the mesh as this node does, by the digests that others tell. News on their way
 * are no difference: whoever differs shortly before or after this view changes does not
 * count.
 */
final class Agreement extends Part {

	/** In how many protocol periods news reach all. */
	private static final int PERIODS = 2;

	/** Since when others tell another digest than this node's. */
	private final Map<MemberUri, Long> differing = new HashMap<>(0);

	private long digest;

	private long changedNanos;

	Agreement(Context context) {
		super(context);
		this.changedNanos = this.environment.nanoTime();
	}

	/** Takes in whether somebody's view is equal to this node's. */
	void heard(MemberUri peer, boolean isSame) {
		long now = this.environment.nanoTime();
		if (this.table.digest() != this.digest) {
			this.digest = this.table.digest();
			// Only a view that rested has noted anybody since it last changed
			if (now - this.changedNanos >= patience()) {
				this.differing.values().removeIf((since) -> now - since < patience());
				this.differing.keySet().removeIf((other) -> this.table.get(other) == null);
			}
			this.changedNanos = now;
		}
		if (isSame) {
			this.differing.remove(peer);
		}
		else if (now - this.changedNanos >= patience() && this.table.get(peer) != null) {
			this.differing.putIfAbsent(peer, now);
		}
	}

	/** Notes that somebody was told what it did not know. */
	void reconciled(MemberUri peer) {
		this.differing.remove(peer);
	}

	/** Returns who answers with a digest, and whether it agrees. */
	Map<MemberUri, Boolean> all() {
		long now = this.environment.nanoTime();
		long patience = patience();
		Map<MemberUri, Boolean> all = new HashMap<>();
		this.table.forEach((known) -> {
			MemberUri peer = known.uri();
			if (!this.table.isSelf(peer) && this.table.contact(peer).hasAnswered()
					&& Ability.VIEW_DIGEST.isIn(this.table.abilities(peer))) {
				Long since = this.differing.get(peer);
				all.put(peer, since == null || now - since < patience);
			}
		});
		return all;
	}

	private long patience() {
		return PERIODS * options().protocolPeriod().toNanos();
	}

}
