package io.membership.swim;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.ProbeResult;
import io.membership.message.Message.Ability;
import io.membership.message.Rumor;
import io.membership.message.Supplement;

/**
 * Probes one member in each protocol period (SWIM §4.1), and others when there is a
 * reason. Who stays silent is suspected, and who stays suspected is dead (SWIM §4.2).
 * <p>
 * The target may be gone, or this node may hear badly, and helpers tell which (Lifeguard
 * §IV.A): if one of them hears nothing either, or the target's host refused, all others
 * hear of the suspicion. If the helpers are silent themselves, only the target does.
 * Should it live, it refutes, and this node knows that its own ears are bad. If nobody
 * refutes, they are all gone, and there was no reason for this node to be slow.
 */
final class FailureDetector extends Part implements Probe.Listener {

	private final Rumors rumors;

	private final Probes probes;

	private final DeathVerifier verifier;

	private final Refusals refusals;

	private final Joining joining;

	private final Isolation isolation;

	private final ProbeSchedule schedule;

	private final SelfProbes selfProbes;

	final Neighbours neighbours;

	private final Clock.Timer nextPeriod = this.clock.deadline();

	/** Who was doubted within the last ack timeout, and when. */
	private final Map<MemberUri, Long> doubted = new HashMap<>();

	/** How much it says against this node if one of those who were silent lives. */
	private final Map<MemberUri, Integer> blame = new HashMap<>();

	private @Nullable Probe turn;

	/** Whether nobody has answered since somebody was silent. */
	private boolean onlySilence;

	/** Until when silence is taken for slowness, because a silent one answered late. */
	private long slowUntilNanos = this.environment.nanoTime();

	private long periodBegunNanos;

	private long periodNanos;

	FailureDetector(Context context, Rumors rumors, Probes probes, DeathVerifier verifier, Refusals refusals,
			Joining joining, Isolation isolation) {
		super(context);
		this.rumors = rumors;
		this.probes = probes;
		this.verifier = verifier;
		this.refusals = refusals;
		this.joining = joining;
		this.isolation = isolation;
		this.schedule = new ProbeSchedule(context);
		this.selfProbes = new SelfProbes(context);
		this.neighbours = new Neighbours(context, probes, this);
	}

	// Reasons to probe

	/**
	 * Begins a period now, and all others from there. Probes in flight are abandoned: a
	 * node that moved is answered under its old URI, and nobody is to blame for that.
	 */
	void begin() {
		this.probes.abandon();
		beginPeriod();
	}

	/**
	 * The next period begins a full one later, not on a grid that a late timer would fall
	 * behind: no period is too short for an answer, and a suspicion that began with a
	 * period is over when the suspect timeout's last period begins.
	 */
	private void beginPeriod() {
		Duration period = this.health.stretch(options().protocolPeriod());
		this.periodBegunNanos = this.environment.nanoTime();
		this.periodNanos = period.toNanos();
		this.nextPeriod.in(period, this::beginPeriod);
		if (this.turn != null && !this.turn.isOver()) {
			this.turn.periodEnded();
		}
		if (!this.blame.isEmpty()) {
			this.blame.entrySet().removeIf((silent) -> settleBlame(silent.getKey(), silent.getValue()));
		}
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

	void confront(Rumor word) {
		this.probes.create(Probe.Reason.WORD, word.uri(), this).telling(word).begin();
	}

	/** Probes a member now, unless that is done already, or was a moment ago. */
	void doubt(MemberUri target) {
		long now = this.environment.nanoTime();
		this.doubted.values().removeIf((nanos) -> now - nanos >= options().ackTimeout().toNanos());
		if (Probe.isLiving(this.table.get(target)) && !this.table.isSelf(target)
				&& !this.probes.has(Probe.Reason.DOUBT, target) && this.doubted.size() < Probes.MOST_AT_ONCE
				&& this.doubted.putIfAbsent(target, now) == null) {
			probe(Probe.Reason.DOUBT, target);
		}
	}

	/**
	 * Takes in that the lifeline to a member broke: its process is gone, or a proxy
	 * between them is.
	 * @param otherWatcher who had a lifeline to it as well, if anybody
	 */
	void severed(MemberUri target, @Nullable MemberUri otherWatcher) {
		if (Probe.isLiving(this.table.get(target))) {
			this.table.note(target, (notes) -> notes.severed = true);
			Suspicion suspicion = this.table.suspicionOf(target);
			if (suspicion != null) {
				suspicion.setTimer();
			}
			this.probes.create(Probe.Reason.LINE, target, this).through(otherWatcher).begin();
		}
	}

	/**
	 * Who goes or comes back seldom does so alone: one more of its kind need not wait.
	 */
	private void hasten(MemberStatus status) {
		if (this.table.isReference() || this.probes.count(Probe.Reason.HASTE) >= Probes.MOST_AT_ONCE) {
			return;
		}
		Predicate<Rumor> isNext = (known) -> known.status() == status && !this.table.isSelf(known.uri())
				&& this.probes.of(known.uri()).isEmpty();
		this.table.sample().some(1, isNext).forEach((known) -> probe(Probe.Reason.HASTE, known.uri()));
	}

	// What comes of a probe

	@Override
	public void refused(Probe probe) {
		if (probe.reason != Probe.Reason.LINE) {
			this.neighbours.lost(probe.target, true);
		}
	}

	/** Many may be gone, unless they are slow, or this node hears badly. */
	@Override
	public void silent(Probe probe) {
		boolean isInARow = this.onlySilence;
		this.onlySilence = true;
		if (isInARow && this.health.multiplier() == 1 && this.environment.nanoTime() - this.slowUntilNanos >= 0) {
			hasten(MemberStatus.ALIVE);
		}
	}

	/**
	 * Suspects the target before the probe ends if every helper sent a NACK, or
	 * independent witnesses were refused. The target can then begin to refute. If it is
	 * suspected already, every refusal counts.
	 */
	@Override
	public void witnessed(Probe probe) {
		Helpers helpers = probe.helpers;
		if (helpers.allHearNothing() || helpers.areRefusalsConclusive(probe.target, this.table.witnesses())
				|| proofOfCrash(probe) != null) {
			if (!helpers.isRefused()) {
				this.neighbours.lost(probe.target, false);
			}
			blame(probe);
		}
		if (helpers.isRefused() && this.table.suspicionOf(probe.target) != null) {
			accuse(probe);
		}
	}

	@Override
	public void unanswered(Probe probe) {
		this.isolation.missed(probe.target);
		blame(probe);
	}

	@Override
	public void over(Probe probe, ProbeResult result) {
		this.selfProbes.record(probe.target, result);
		boolean isAnswered = result instanceof ProbeResult.Alive;
		if (isAnswered && !this.table.isSelf(probe.target)) {
			this.onlySilence = false;
		}
		if (isAnswered && !probe.isDirect()) {
			this.slowUntilNanos = this.environment.nanoTime() + options().suspectTimeout().toNanos();
		}
		if (probe.reason == Probe.Reason.WORD) {
			this.verifier.probeEnded(probe.target, isAnswered, probe.foundTarget(MemberStatus.SUSPECT));
		}
		else if (isAnswered && probe.foundTarget(MemberStatus.DEAD)) {
			hasten(MemberStatus.DEAD);
		}
	}

	// Who is to blame

	/** Who is heard under another key shows that this node is not deaf. */
	private void blame(Probe probe) {
		MemberUri target = probe.target;
		Rumor known = this.table.get(target);
		if (known == null || probe.isOvertakenBy(known) || !probe.takeBlame()) {
			return;
		}
		long now = this.environment.nanoTime();
		if (!this.table.isSelf(target) && !this.table.notes(target).isUnreadable(now, options().antiEntropyPeriod())) {
			this.blame.put(target, probe.helpers.blame(now, options().ackTimeout()));
		}
		accuse(probe);
	}

	/** Takes the blame if the silent one has refuted; returns whether that is decided. */
	private boolean settleBlame(MemberUri silent, int weight) {
		if (this.table.is(silent, MemberStatus.ALIVE)) {
			this.health.change(weight);
		}
		return this.table.suspicionOf(silent) == null;
	}

	private void accuse(Probe probe) {
		Rumor known = this.table.get(probe.target);
		if (known == null || known.isGone() || probe.isOvertakenBy(known) || !this.table.self().isAlive()
				|| !options().suspicionEnabled() || this.selfProbes.exempts(probe.target)) {
			return;
		}
		Helpers helpers = probe.helpers;
		int timeToLive = Dissemination.initialTimeToLive(this.table.size());
		boolean namesAccusers = this.abilities.tellAccusers();
		Supplement proof = namesAccusers ? proofOfCrash(probe) : null;
		if (proof != null) {
			this.rumors.believeIfVerified(
					new Rumor(known.uri(), MemberStatus.DEAD, known.incarnation(), null, timeToLive, proof),
					helpers.evidence());
			return;
		}
		Supplement accusation = namesAccusers ? helpers.accusation(this.table.selfUri()) : Supplement.NONE;
		boolean needsConfirmation = this.abilities.has(Ability.NEGATIVE_ACKS) && options().indirectProbes() > 0;
		Rumor rumor = new Rumor(known.uri(), MemberStatus.SUSPECT, known.incarnation(), null, 0, accusation);
		if (!needsConfirmation || helpers.isConfirmed()) {
			this.rumors.spread(rumor.withTimeToLive(timeToLive), helpers.evidence());
		}
		else if (this.table.adopt(rumor, helpers.evidence())) {
			this.probes.messenger.ping(known.uri(), probe.data);
		}
	}

	/** A crash needs no suspicion: the lifeline broke, and the port is closed. */
	private @Nullable Supplement proofOfCrash(Probe probe) {
		return (probe.reason == Probe.Reason.LINE && this.refusals.mayShortenSuspicion(probe.target))
				? probe.helpers.proofOfCrash(this.table.selfUri(), probe.target, this.table.witnesses()) : null;
	}

	void declareDead(MemberUri suspect) {
		Rumor known = this.table.get(suspect);
		if (known != null) {
			this.rumors.start(suspect, MemberStatus.DEAD, known.incarnation(), null,
					Evidence.own(Cause.SUSPICION_TIMED_OUT));
		}
	}

	/** The reference begins another round when it is told who may be a member. */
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
