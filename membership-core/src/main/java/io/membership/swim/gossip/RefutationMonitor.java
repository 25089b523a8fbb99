package io.membership.swim.gossip;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.message.Rumor;
import io.membership.support.BoundedMap;
import io.membership.support.RateLimit;
import io.membership.swim.state.RefutationHistory;
import io.membership.swim.state.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * Learns from refutations where new suspicions are likely to be false. Members that have
 * really failed refute nothing, so an outage triggers neither of the two rules.
 * <p>
 * <em>Reported suspicions are outdated</em> while many members are refuting, and after
 * this process has missed a protocol period, during which old packets have queued up.
 * When many members have paused together, their suspicions would otherwise keep spreading
 * long after the pause. Each node that adopts such a suspicion stops calling a healthy
 * member, and later has to ping it. In a large cluster, that work delays the refutations.
 * <p>
 * A member that has {@linkplain RefutationHistory refuted repeatedly} is probably
 * overloaded, and gets more time to answer a probe. The retries and indirect probes that
 * follow one late ACK would make it send about nine ACKs, and would keep it overloaded.
 */
public final class RefutationMonitor {

	/** The number of refutations within one suspect timeout that is still normal. */
	private static final int MAX_NORMAL_REFUTATIONS = 8;

	private static final int MAX_TRACKED_MEMBERS = 64;

	private final Scheduler scheduler;

	private final Supplier<MembershipOptions> options;

	private final Map<MemberUri, RefutationHistory> histories = new BoundedMap<>(MAX_TRACKED_MEMBERS);

	/** The state of the token bucket from which each refutation takes a token. */
	private long fullAtNanos;

	public RefutationMonitor(Scheduler scheduler, Supplier<MembershipOptions> options) {
		this.scheduler = scheduler;
		this.options = options;
		this.fullAtNanos = scheduler.nanoTime();
	}

	/**
	 * Counts an applied rumor if it is a refutation. This node may never have heard of
	 * the refuted suspicion, so a new incarnation that changes nothing else counts too.
	 * @param before the member's previous state, or {@code null} for a new member
	 */
	void onRumorApplied(Rumor rumor, @Nullable Rumor before) {
		if (before == null || !rumor.isAlive() || rumor.incarnation() <= before.incarnation()) {
			return;
		}
		if (before.status() == MemberStatus.LEFT || rumor.bootId() != before.bootId()) {
			this.histories.remove(rumor.uri());
		}
		else if (!before.isAlive() || changesOnlyIncarnation(rumor, before)) {
			count(1);
			addToHistory(rumor.uri());
		}
	}

	/** Records a refutation, and discards the histories that no longer have an effect. */
	private void addToHistory(MemberUri member) {
		long now = this.scheduler.nanoTime();
		Duration period = this.options.get().protocolPeriod();
		this.histories.values().removeIf((history) -> !history.isRecent(now, period));
		this.histories.put(member, RefutationHistory.afterRefutation(this.histories.get(member), now, period));
	}

	int trackedMembers() {
		return this.histories.size();
	}

	private static boolean changesOnlyIncarnation(Rumor rumor, Rumor before) {
		return Objects.equals(rumor.payload(), before.payload())
				&& rumor.supplement().capabilities() == before.supplement().capabilities()
				&& rumor.supplement().keys().equals(before.supplement().keys());
	}

	/** Treats reported suspicions as outdated for one suspect timeout. */
	public void onMissedPeriod() {
		count(2 * MAX_NORMAL_REFUTATIONS);
	}

	/**
	 * Takes tokens from the bucket. The debt is limited, so that this node adopts
	 * suspicions again at most one suspect timeout after the last refutation.
	 */
	private void count(int refutations) {
		long window = windowNanos();
		this.fullAtNanos = new RateLimit(window / MAX_NORMAL_REFUTATIONS, window).consume(this.fullAtNanos,
				this.scheduler.nanoTime(), refutations, 2 * window);
	}

	/**
	 * Returns whether this node should rely only on its own probes to suspect members.
	 */
	public boolean areSuspicionsOutdated() {
		return this.fullAtNanos - this.scheduler.nanoTime() > windowNanos() && isEnabled();
	}

	/** Returns whether a member should get more time to answer a probe. */
	public boolean hasRefutedRepeatedly(MemberUri member) {
		RefutationHistory history = this.histories.get(member);
		return history != null
				&& history.hasRefutedRepeatedly(this.scheduler.nanoTime(), this.options.get().protocolPeriod())
				&& isEnabled();
	}

	private boolean isEnabled() {
		return this.options.get().uses(MembershipExtension.LOCAL_HEALTH);
	}

	private long windowNanos() {
		return this.options.get().suspectTimeout().toNanos();
	}

}
