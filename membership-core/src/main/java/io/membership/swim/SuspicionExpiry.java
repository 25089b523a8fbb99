package io.membership.swim;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.message.Rumor;
import org.jspecify.annotations.Nullable;

/**
 * Declares suspects dead that did not refute in time (SWIM §4.2). The reference judges
 * that when a period begins. Where confirmations or refusals shorten the time, it is
 * judged exactly when it is over: a node that doubts itself has periods of seconds.
 * <p>
 * Nobody waits for a refusal that cannot come. A host that has just refused for several
 * members may send no more. If no member is left there that could ask from within, its
 * other suspects have as little time as the refused.
 */
final class SuspicionExpiry extends Part {

	/** Each takes at least two of the six refusals that Linux sends at once. */
	private static final int REFUSED_UNTIL_SPENT = 3;

	/**
	 * How often in a refused timeout hosts are judged at most: that reads all members.
	 */
	private static final int JUDGEMENTS_OF_HOSTS = 8;

	private final Rumors rumors;

	private final SuspectTimeout timeout;

	private final Map<MemberUri, Cancellable> timers = new HashMap<>();

	/** Who was refused within the suspect timeout, and when. */
	private final Map<MemberUri, Long> refused = new HashMap<>();

	private @Nullable Cancellable hostsTimer;

	SuspicionExpiry(Context context, Rumors rumors) {
		super(context);
		this.rumors = rumors;
		this.timeout = new SuspectTimeout(context);
	}

	/**
	 * A period begins. Should a timer have been lost, nobody stays suspected for ever.
	 */
	void periodBegins() {
		forgetOldRefusals();
		this.table.suspicions().over(this.environment.nanoTime(), this.timeout::of).forEach(this::declareDead);
	}

	/** The options changed. */
	void reconsiderAll() {
		this.table.suspicions().suspects().forEach(this::reconsider);
	}

	void paused(Duration pause) {
		this.table.suspicions().extend(pause, this.timeout::of);
	}

	void stop() {
		this.timers.values().forEach(Cancellable::cancel);
		this.timers.clear();
		this.refused.clear();
		if (this.hostsTimer != null) {
			this.hostsTimer.cancel();
			this.hostsTimer = null;
		}
	}

	private boolean isExact() {
		MembershipOptions current = options();
		return current.uses(MembershipExtension.DYNAMIC_SUSPICION) || current.uses(MembershipExtension.REFUSAL_PROBE);
	}

	/** A suspicion began, ended or was confirmed. */
	void reconsider(MemberUri suspect) {
		Cancellable timer = this.timers.remove(suspect);
		if (timer != null) {
			timer.cancel();
		}
		Suspicion suspicion = this.table.suspicions().of(suspect);
		if (suspicion != null && isExact()) {
			this.timers.put(suspect,
					this.clock.deadline(suspicion.remaining(this.environment.nanoTime(), this.timeout.of(suspicion)),
							() -> judge(suspect)));
			if (suspicion.isRefused() && options().uses(MembershipExtension.REFUSAL_PROBE)) {
				this.refused.put(suspect, this.environment.nanoTime());
			}
			judgeHostsSoon();
		}
	}

	private void judgeHostsSoon() {
		if (this.hostsTimer == null && this.refused.size() >= REFUSED_UNTIL_SPENT) {
			this.hostsTimer = this.clock.deadline(options().refusedTimeout().dividedBy(JUDGEMENTS_OF_HOSTS),
					this::judgeHosts);
		}
	}

	private void judgeHosts() {
		this.hostsTimer = null;
		Set<String> hosts = hostsThatCannotTell();
		for (MemberUri suspect : this.table.suspicions().suspects()) {
			Suspicion suspicion = this.table.suspicions().of(suspect);
			if (suspicion == null || !suspicion.isUnbrokenSilence() || !hosts.contains(suspect.host())) {
				continue;
			}
			if (suspicion.isOver(this.environment.nanoTime(), options().refusedTimeout())) {
				declareDead(suspect);
			}
			else {
				judgeHostsSoon();
			}
		}
	}

	private Set<String> hostsThatCannotTell() {
		forgetOldRefusals();
		Map<String, Integer> byHost = new HashMap<>();
		this.refused.keySet().forEach((member) -> byHost.merge(member.host(), 1, Integer::sum));
		byHost.values().removeIf((members) -> members < REFUSED_UNTIL_SPENT);
		byHost.remove(this.table.selfUri().host());
		if (!byHost.isEmpty()) {
			this.table.forEach((known) -> {
				if (known.isAlive()) {
					byHost.remove(known.uri().host());
				}
			});
		}
		return byHost.keySet();
	}

	private void forgetOldRefusals() {
		long oldest = this.environment.nanoTime() - options().suspectTimeout().toNanos();
		this.refused.values().removeIf((nanos) -> nanos - oldest < 0);
	}

	/** A sign of life or a pause may have given the suspect more time meanwhile. */
	private void judge(MemberUri suspect) {
		Suspicion suspicion = this.table.suspicions().of(suspect);
		if (suspicion != null && isExact()
				&& suspicion.isOver(this.environment.nanoTime(), this.timeout.of(suspicion))) {
			declareDead(suspect);
		}
		else {
			reconsider(suspect);
		}
	}

	private void declareDead(MemberUri suspect) {
		Rumor known = this.table.get(suspect);
		if (known != null) {
			this.rumors.start(suspect, MemberStatus.DEAD, known.incarnation(), null,
					Evidence.own(Cause.SUSPICION_TIMED_OUT));
		}
	}

}
