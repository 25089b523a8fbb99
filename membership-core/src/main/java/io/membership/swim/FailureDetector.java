package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipObserver.ProbeOutcome;
import io.membership.message.Rumor;

/**
 * Probes one member in each protocol period (SWIM §4.1), and more while many seem to be
 * gone. Who stays silent is suspected, and who stays suspected is dead (SWIM §4.2).
 */
final class FailureDetector extends Part {

	private static final int MOST_ADDITIONAL = 16;

	/** So many members may be doubted in the time of one answer. */
	private static final int MOST_DOUBTED = 16;

	private final Probes probes;

	private final ProbeSchedule schedule;

	private final Joining joining;

	private final Isolation isolation;

	private final Accusations accusations;

	private final SuspicionExpiry expiry;

	private @Nullable Probe current;

	/** Probes beside those that have their turn in a period. */
	private final List<Probe> additional = new ArrayList<>();

	/** Who was doubted a moment ago, and when. */
	private final Map<MemberUri, Long> doubted = new HashMap<>();

	/** How many answers there were when somebody was last found silent. */
	private long answersBefore = -1;

	private final Clock.Timer nextPeriod;

	private long periodBegunNanos;

	private long periodNanos;

	FailureDetector(Context context, Rumors rumors, Probes probes, Accusations accusations, Joining joining,
			Isolation isolation) {
		super(context);
		this.probes = probes;
		this.nextPeriod = this.clock.deadline();
		this.joining = joining;
		this.isolation = isolation;
		this.accusations = accusations;
		this.expiry = new SuspicionExpiry(context, rumors);
		this.schedule = new ProbeSchedule(context);
		probes.whenSilent(this::hurry);
		this.table.suspicions().whenChanged((suspect) -> {
			this.expiry.reconsider(suspect);
			probes.suspected(suspect);
		});
	}

	/**
	 * Begins a period now, and all others from there. Probes in flight are abandoned: a
	 * node that moved is answered under its old URI, and nobody is to blame for that.
	 */
	void begin() {
		this.expiry.stop();
		this.probes.abandon();
		this.expiry.reconsiderAll();
		beginPeriod();
	}

	/** Judges those who are suspected already by the new options, too. */
	void optionsChanged() {
		this.expiry.reconsiderAll();
	}

	/** The reference begins another round when it is told who may be a member. */
	void allowedMembersChanged() {
		if (this.table.isReference()) {
			this.schedule.endRound();
		}
	}

	void paused(Duration pause) {
		this.expiry.paused(pause);
	}

	/** Tells some suspects what they are, so that they can refute it. */
	void askSuspects() {
		this.table.suspicions()
			.suspects()
			.stream()
			.limit(MOST_ADDITIONAL)
			.forEach((suspect) -> this.probes.ask(suspect, (result) -> {
			}));
	}

	void stop() {
		this.expiry.stop();
		this.nextPeriod.cancel();
	}

	/**
	 * Begins a period. The next one begins a full period later, not on a grid that a late
	 * timer would fall behind: no period is too short for an answer, and a suspicion that
	 * began with a period is over when the suspect timeout's last period begins.
	 */
	private void beginPeriod() {
		this.periodBegunNanos = this.environment.nanoTime();
		Duration period = this.health.stretch(options().protocolPeriod());
		this.periodNanos = period.toNanos();
		this.nextPeriod.in(period, this::beginPeriod);
		probeNext();
		this.joining.periodBegins();
		this.isolation.periodBegins();
	}

	/** Returns when the current period began. */
	long periodBegunNanos() {
		return this.periodBegunNanos;
	}

	/** Returns how long the current period shall last. */
	long periodNanos() {
		return this.periodNanos;
	}

	/** Ends the last probe and begins the next. */
	private void probeNext() {
		if (this.current != null) {
			this.probes.giveUp(this.current);
		}
		this.accusations.learnFromErrors();
		this.expiry.periodBegins();
		MemberUri target = this.schedule.next();
		this.current = (target != null) ? probe(target) : null;
	}

	private Probe probe(MemberUri target) {
		Rumor known = Objects.requireNonNull(this.table.get(target));
		return this.probes.begin(known, whenOver(known));
	}

	/** Looks after a member now, because this node is the first to know why. */
	void probeOutOfTurn(MemberUri target) {
		Rumor known = Objects.requireNonNull(this.table.get(target));
		this.additional.add(this.probes.beginOutOfTurn(known, whenOver(known)));
	}

	/**
	 * Probes a member now, because somebody has a reason to doubt it; not if that is done
	 * already, or was a moment ago.
	 */
	void doubt(MemberUri target) {
		Rumor known = this.table.get(target);
		long now = this.environment.nanoTime();
		long pause = options().ackTimeout().toNanos();
		this.doubted.values().removeIf((nanos) -> now - nanos >= pause);
		if (known == null || known.status().compareTo(MemberStatus.DEAD) >= 0 || this.table.isSelf(target)
				|| this.doubted.size() == MOST_DOUBTED || this.doubted.containsKey(target)
				|| this.probes.isDoubted(target)) {
			return;
		}
		this.doubted.put(target, now);
		this.probes.doubt(known);
	}

	/**
	 * Probes a member now, because the lifeline to it broke.
	 * @param otherWatcher who had a lifeline to it as well, if anybody
	 */
	void severed(MemberUri target, @Nullable MemberUri otherWatcher) {
		Rumor known = this.table.get(target);
		if (known != null && known.status().compareTo(MemberStatus.DEAD) < 0) {
			this.probes.severed(known, otherWatcher);
		}
	}

	private Consumer<ProbeOutcome> whenOver(Rumor known) {
		return (known.status() == MemberStatus.DEAD) ? this::lookForMoreOfTheDead : (outcome) -> {
		};
	}

	/**
	 * While one after the other does not answer, many may be gone at once, and the next
	 * probe does not wait for its period; unless somebody refuted, so that it is this
	 * node that hears badly.
	 */
	private void hurry() {
		boolean nobodyAnswered = this.answersBefore == this.health.answers();
		this.answersBefore = this.health.answers();
		if (nobodyAnswered && this.health.multiplier() == 1) {
			probeAnother(Rumor::isAlive);
		}
	}

	/** Who comes back seldom comes alone: the next of the dead need not wait, either. */
	private void lookForMoreOfTheDead(ProbeOutcome outcome) {
		if (outcome != ProbeOutcome.FAILED) {
			probeAnother((other) -> other.status() == MemberStatus.DEAD);
		}
	}

	private void probeAnother(Predicate<Rumor> condition) {
		this.additional.removeIf(Probe::isDone);
		if (this.additional.size() == MOST_ADDITIONAL || this.table.isReference()) {
			return;
		}
		Sample<Rumor> members = this.table.sample();
		while (members.hasNext()) {
			Rumor known = members.next();
			if (condition.test(known) && !this.table.isSelf(known.uri()) && !this.probes.isUnderWay(known.uri())) {
				probeOutOfTurn(known.uri());
				return;
			}
		}
	}

}
