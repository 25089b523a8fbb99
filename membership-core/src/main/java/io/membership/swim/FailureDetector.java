package io.membership.swim;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.ProbeResult;
import io.membership.message.Rumor;

/**
 * Probes one member in each protocol period (SWIM §4.1). It probes further members when
 * there is a sign of failure, such as a failed call of the application. Failed probes are
 * passed to the {@link FailureReporter}.
 */
final class FailureDetector implements Probe.Listener {

	private final Scheduler scheduler;

	private final Supplier<MembershipOptions> options;

	private final LocalHealth health;

	private final MemberTable table;

	private final Probes probes;

	private final DeathVerifier verifier;

	private final Refusals refusals;

	private final Joining joining;

	private final Isolation isolation;

	private final ProbeSchedule schedule;

	private final SelfProbes selfProbes;

	private final Neighbours neighbours;

	private final FailureReporter reporter;

	private final Clock.Timer nextPeriod;

	/**
	 * The members for which a failed call was reported within the last ack timeout, with
	 * the time of the report.
	 */
	private final Map<MemberUri, Long> doubted = new HashMap<>();

	private @Nullable Probe turn;

	/** Whether no member has answered since a direct probe last went unanswered. */
	private boolean onlySilence;

	/**
	 * The time until which no expedited probes of alive members start, because a late ACK
	 * suggested that members are slow rather than down.
	 */
	private long slowUntilNanos;

	private long periodBegunNanos;

	private long periodNanos;

	FailureDetector(Scheduler scheduler, Supplier<MembershipOptions> options, Clock clock, LocalHealth health,
			MemberTable table, Probes probes, DeathVerifier verifier, Refusals refusals, Joining joining,
			Isolation isolation, ProbeSchedule schedule, SelfProbes selfProbes, Neighbours neighbours,
			FailureReporter reporter) {
		this.scheduler = scheduler;
		this.options = options;
		this.health = health;
		this.table = table;
		this.probes = probes;
		this.verifier = verifier;
		this.refusals = refusals;
		this.joining = joining;
		this.isolation = isolation;
		this.schedule = schedule;
		this.selfProbes = selfProbes;
		this.neighbours = neighbours;
		this.reporter = reporter;
		this.nextPeriod = clock.deadline();
		this.slowUntilNanos = scheduler.nanoTime();
	}

	// Starting probes

	/**
	 * Starts the protocol periods, the first one immediately. Probes in flight are
	 * canceled without a suspicion, because after a change of this node's URI their ACKs
	 * go to the old URI.
	 */
	void begin() {
		this.probes.abandon();
		beginPeriod();
	}

	/**
	 * Starts a protocol period. The next period is scheduled relative to now rather than
	 * at a fixed rate, so a late timer never leaves too little time for an ACK. A
	 * suspicion that starts with a period also expires at the start of a later period.
	 */
	private void beginPeriod() {
		Duration period = this.health.stretch(this.options.get().protocolPeriod());
		this.periodBegunNanos = this.scheduler.nanoTime();
		this.periodNanos = period.toNanos();
		this.nextPeriod.in(period, this::beginPeriod);
		if (this.turn != null && !this.turn.isOver()) {
			this.turn.periodEnded();
		}
		this.reporter.settleBlame();
		List<Suspicion> suspicions = this.table.suspicions();
		if (!suspicions.isEmpty()) {
			suspicions.stream().filter(Suspicion::isOver).toList().forEach(Suspicion::expire);
		}
		MemberUri target = this.schedule.next();
		if (target != null) {
			this.turn = this.probes.create(Probe.Reason.TURN, target, this);
			this.turn.begin();
		}
		this.joining.periodBegins();
		this.isolation.periodBegins();
	}

	void probe(Probe.Reason reason, MemberUri target) {
		this.probes.create(reason, target, this).begin();
	}

	/**
	 * Probes the subject of a DEAD rumor. The PING carries the rumor, so that the member
	 * can refute it.
	 */
	void confront(Rumor word) {
		this.probes.create(Probe.Reason.WORD, word.uri(), this).telling(word).begin();
	}

	/**
	 * Probes a member immediately because a call to it failed. Does nothing if such a
	 * probe is in flight, or was started within the last ack timeout.
	 */
	void doubt(MemberUri target) {
		long now = this.scheduler.nanoTime();
		this.doubted.values().removeIf((nanos) -> now - nanos >= this.options.get().ackTimeout().toNanos());
		if (this.table.isLiving(target) && !this.table.isSelf(target) && !this.probes.has(Probe.Reason.DOUBT, target)
				&& this.doubted.size() < Probes.MOST_AT_ONCE && this.doubted.putIfAbsent(target, now) == null) {
			probe(Probe.Reason.DOUBT, target);
		}
	}

	/**
	 * Handles a broken lifeline (idle TCP connection for crash detection) to a member
	 * that is alive or suspect.
	 * @param otherWatcher another member that had a lifeline to that member, or
	 * {@code null}
	 */
	void lifelineBroke(MemberUri member, @Nullable MemberUri otherWatcher) {
		if (this.table.isLiving(member)) {
			this.refusals.lifelineBroke(member);
			severed(member, otherWatcher);
			this.verifier.lifelineBroke(member);
		}
	}

	/**
	 * Probes a member whose lifeline broke. Either its process has ended, or a proxy on
	 * the path has closed the connection.
	 * @param otherWatcher another member that had a lifeline to the target, or
	 * {@code null}
	 */
	void severed(MemberUri target, @Nullable MemberUri otherWatcher) {
		if (this.table.isLiving(target)) {
			this.table.note(target, (notes) -> notes.setSevered(true));
			Suspicion suspicion = this.table.suspicionOf(target);
			if (suspicion != null) {
				suspicion.setTimer();
			}
			this.probes.create(Probe.Reason.LINE, target, this).through(otherWatcher).begin();
		}
	}

	/**
	 * Probes one more member with the given status without waiting for the next period.
	 * Members often fail or recover in groups, so this detects the rest of a group
	 * sooner.
	 */
	private void hasten(MemberStatus status) {
		if (this.table.isReference() || this.probes.count(Probe.Reason.HASTE) >= Probes.MOST_AT_ONCE) {
			return;
		}
		Predicate<Rumor> isNext = (known) -> known.status() == status && !this.table.isSelf(known.uri())
				&& this.probes.of(known.uri()).isEmpty();
		this.table.sample().some(1, isNext).forEach((known) -> probe(Probe.Reason.HASTE, known.uri()));
	}

	// Probe results

	@Override
	public void refused(Probe probe) {
		if (probe.reason() != Probe.Reason.LINE) {
			this.neighbours.lost(probe.target(), true);
		}
	}

	/**
	 * Expedites another probe after two consecutive unanswered probes, because many
	 * members may have failed. This is skipped while members are slow or this node is
	 * unhealthy.
	 */
	@Override
	public void silent(Probe probe) {
		boolean isInARow = this.onlySilence;
		this.onlySilence = true;
		if (isInARow && this.health.multiplier() == 1 && this.scheduler.nanoTime() - this.slowUntilNanos >= 0) {
			hasten(MemberStatus.ALIVE);
		}
	}

	/**
	 * Suspects the target before the probe ends if every indirect prober sent a NACK, or
	 * if independent members received a refusal (ICMP port unreachable). The target can
	 * then refute sooner. If the target is already suspect, every refusal is reported.
	 */
	@Override
	public void witnessed(Probe probe) {
		Helpers helpers = probe.helpers();
		if (helpers.allHearNothing() || helpers.areRefusalsConclusive(probe.target(), this.table.witnesses())
				|| this.reporter.isCrashProven(probe)) {
			if (!helpers.isRefused()) {
				this.neighbours.lost(probe.target(), false);
			}
			this.reporter.blame(probe);
		}
		if (helpers.isRefused() && this.table.suspicionOf(probe.target()) != null) {
			this.reporter.accuse(probe);
		}
	}

	@Override
	public void unanswered(Probe probe) {
		this.isolation.missed(probe.target());
		this.reporter.blame(probe);
	}

	@Override
	public void over(Probe probe, ProbeResult result) {
		this.selfProbes.record(probe.target(), result);
		boolean isAnswered = result instanceof ProbeResult.Alive;
		if (isAnswered && !this.table.isSelf(probe.target())) {
			this.onlySilence = false;
		}
		if (isAnswered && !probe.isDirect()) {
			this.slowUntilNanos = this.scheduler.nanoTime() + this.options.get().suspectTimeout().toNanos();
		}
		if (probe.reason() == Probe.Reason.WORD) {
			this.verifier.probeEnded(probe.target(), isAnswered, probe.foundTarget(MemberStatus.SUSPECT));
		}
		else if (isAnswered && probe.foundTarget(MemberStatus.DEAD)) {
			hasten(MemberStatus.DEAD);
		}
	}

	/**
	 * Restarts the probe round in Tarantool mode, as Tarantool does when the allowed
	 * members change.
	 */
	void allowedMembersChanged() {
		if (this.table.isReference()) {
			this.schedule.endRound();
		}
	}

	long periodBegunNanos() {
		return this.periodBegunNanos;
	}

	long periodNanos() {
		return this.periodNanos;
	}

}
