package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipObserver.ProbeOutcome;
import io.membership.ProbeResult;
import io.membership.message.Message;
import io.membership.message.ProbeData;
import io.membership.message.Rumor;

/**
 * The life of this node's probes (SWIM §4.1): a direct PING; on silence the same once
 * more, and the help of others; then an answer, on whatever path, or the blame. Nobody
 * helps with probes that the application asks for, and nobody is blamed for them.
 */
final class Probes extends Part {

	/** More than a host refuses at once; each takes a socket for a second if it lives. */
	private static final int MOST_NEIGHBOURS = 8;

	private final Messenger messenger;

	private final InFlight inFlight;

	private final ShortForm shortForm;

	private final Isolation isolation;

	private final Accusations accusations;

	private final Reconciliation reconciliation;

	private final AckTimeout ackTimeout;

	private final RefusalProbe refusalProbe;

	private final GoBetweens goBetweens = new GoBetweens();

	/** Results of requested probes that wait for the rest of an answer. */
	private final Map<MemberUri, List<Runnable>> heldResults = new LinkedHashMap<>(0);

	private int knocking;

	private Runnable whenSilent = () -> {
	};

	Probes(Context context, Messenger messenger, InFlight inFlight, ShortForm shortForm, Isolation isolation,
			Accusations accusations, Reconciliation reconciliation) {
		super(context);
		this.messenger = messenger;
		this.inFlight = inFlight;
		this.shortForm = shortForm;
		this.isolation = isolation;
		this.accusations = accusations;
		this.reconciliation = reconciliation;
		this.ackTimeout = new AckTimeout(context);
		this.refusalProbe = new RefusalProbe(context, messenger, this.goBetweens);
	}

	RefusalProbe refusalProbe() {
		return this.refusalProbe;
	}

	/** Sets who is told that one of the living did not answer a direct PING. */
	void whenSilent(Runnable listener) {
		this.whenSilent = listener;
	}

	/**
	 * Probes a member until somebody {@linkplain #giveUp gives up}.
	 * @param known what is known of it
	 * @param whenOver called when the probe has ended in any way
	 */
	Probe begin(Rumor known, Consumer<ProbeOutcome> whenOver) {
		Probe probe = create(known, whenOver);
		awaitAnswer(probe, this.shortForm.ping(probe));
		return probe;
	}

	/** Probes a member for a period that is its own. */
	Probe beginOutOfTurn(Rumor known, Consumer<ProbeOutcome> whenOver) {
		Probe probe = begin(known, whenOver);
		endInTime(probe);
		return probe;
	}

	/**
	 * Probes a member out of its turn, which hears what somebody says of it.
	 * @param whenOver called when it has answered, or was silent for a period
	 */
	Probe confront(Rumor word, Consumer<ProbeOutcome> whenOver) {
		Probe probe = create(Objects.requireNonNull(this.table.get(word.uri())), whenOver);
		endInTime(probe);
		awaitAnswer(probe, this.messenger.confront(word, probe.data()));
		return probe;
	}

	/**
	 * Probes a member that somebody has a reason to doubt. The second PING, which shows
	 * whether the target's process is gone, does not wait for the silence after the
	 * first.
	 */
	Probe doubt(Rumor known) {
		Probe probe = create(known, (outcome) -> {
		});
		probe.doubted();
		endInTime(probe);
		SendResult sent = this.messenger.ping(known.uri(), probe.data());
		if (sent == SendResult.SENT && this.refusalProbe.repeat(probe.data(), () -> refused(probe))) {
			probe.repeated();
			probe.waitsFor(this.clock.deadline(this.ackTimeout.of(known.uri()), () -> askHelpers(probe)));
		}
		else {
			awaitAnswer(probe, sent);
		}
		return probe;
	}

	/**
	 * Takes in that a suspicion began or changed. This node's host would tell it what it
	 * may not tell others, so it asks a neighbour itself.
	 */
	void suspected(MemberUri suspect) {
		if (isNeighbour(suspect) && lacksNeighbour(suspect)) {
			this.clock.after(Duration.ZERO, () -> {
				if (lacksNeighbour(suspect)) {
					knock(Objects.requireNonNull(this.table.get(suspect)));
				}
			});
		}
	}

	private boolean lacksNeighbour(MemberUri suspect) {
		Suspicion suspicion = this.table.suspicions().of(suspect);
		return suspicion != null && suspicion.refused().isEmpty() && !suspicion.accusers().isEmpty()
				&& suspicion.accusers().stream().noneMatch(this::isNeighbour) && !isUnderWay(suspect)
				&& options().uses(MembershipExtension.REFUSAL_PROBE);
	}

	private boolean isNeighbour(MemberUri member) {
		return RefusalProbe.areNeighbours(member, this.table.selfUri());
	}

	/**
	 * Processes of one host often end together. The others are asked before helpers and
	 * gossip use up the refusals that are left.
	 */
	private void askNeighboursOf(Probe probe) {
		Rumor lost = this.table.get(probe.target());
		if (lost == null || !lost.isAlive() || isNeighbour(lost.uri())
				|| !options().uses(MembershipExtension.REFUSAL_PROBE)) {
			return;
		}
		List<Rumor> neighbours = new ArrayList<>();
		this.table.forEach((known) -> {
			if (known.isAlive() && RefusalProbe.areNeighbours(known.uri(), lost.uri()) && !isUnderWay(known.uri())) {
				neighbours.add(known);
			}
		});
		Sample<Rumor> some = new Sample<>(this.environment.random(), neighbours.size(), neighbours::get);
		while (some.hasNext() && this.knocking < MOST_NEIGHBOURS) {
			knock(some.next());
		}
	}

	/** Probes a member, and begins with the PING whose refusal this node would hear. */
	private void knock(Rumor known) {
		Probe probe = create(known, (outcome) -> this.knocking--);
		this.knocking++;
		endInTime(probe);
		probe.repeated();
		this.refusalProbe.repeat(probe.data(), () -> refused(probe));
		probe.waitsFor(this.clock.deadline(this.ackTimeout.of(known.uri()), () -> {
			this.messenger.ping(known.uri(), probe.data());
			askHelpers(probe);
		}));
	}

	/**
	 * Takes in that the lifeline to a member broke: its process is gone, or has only
	 * closed it, which the next answer or refusal tells.
	 * @param otherWatcher who had a lifeline to it as well, if anybody
	 */
	void severed(Rumor known, @Nullable MemberUri otherWatcher) {
		if (!isDoubted(known.uri())) {
			doubt(known);
		}
		for (Probe probe : this.inFlight.of(known.uri())) {
			probe.severed(otherWatcher);
			reconsider(probe);
		}
	}

	/** Whether a member is being probed because somebody doubts it. */
	boolean isDoubted(MemberUri target) {
		return this.inFlight.of(target).stream().anyMatch(Probe::isDoubted);
	}

	private Probe create(Rumor known, Consumer<ProbeOutcome> whenOver) {
		Probe probe = this.inFlight.begin(this.table.selfUri(), known.uri(), null);
		probe.concerns(known);
		probe.whenOver(whenOver);
		return probe;
	}

	private void endInTime(Probe probe) {
		probe.endsWith(this.clock.deadline(this.health.stretch(options().protocolPeriod()), () -> giveUp(probe)));
	}

	// Silence

	private void awaitAnswer(Probe probe, SendResult sent) {
		Duration timeout = this.ackTimeout.of(probe.target());
		// No timeout means no answer in time, not one that is quicker than a timer
		if (sent == SendResult.SENT && !timeout.isZero()) {
			Duration untilRepetition = this.ackTimeout.untilRepetition(probe.target());
			probe.waitsFor(
					this.clock.deadline(untilRepetition, () -> repeat(probe, timeout, timeout.minus(untilRepetition))));
		}
		else {
			askHelpers(probe);
		}
	}

	/** The target has not answered as soon as it usually does. */
	private void repeat(Probe probe, Duration timeout, Duration left) {
		doubtAddress(probe);
		if (!probe.isDone() && this.refusalProbe.repeat(probe.data(), () -> refused(probe))) {
			probe.repeated();
			Duration patience = RefusalProbe.patience(timeout, this.health.stretch(options().protocolPeriod()));
			probe.waitsFor(this.clock.deadline(left.plus(patience), () -> askHelpers(probe)));
		}
		else {
			askHelpers(probe);
		}
	}

	/** As long as helpers reach the target, nobody else finds out that it has moved. */
	private void doubtAddress(Probe probe) {
		if (!probe.isDone()) {
			this.environment.doubtAddress(probe.target());
		}
	}

	/** The target's host refused the second PING. */
	private void refused(Probe probe) {
		this.health.heard();
		if (!probe.isDone()) {
			probe.helpers().refused(this.table.selfUri());
			askNeighboursOf(probe);
			askHelpers(probe);
			reconsider(probe);
		}
	}

	/** The target was silent for too long, refused, or cannot be reached at all. */
	private void askHelpers(Probe probe) {
		if (probe.isDone() || !probe.isDirect()) {
			return;
		}
		Rumor known = this.table.get(probe.target());
		if (known == null || known.status().compareTo(MemberStatus.DEAD) >= 0) {
			this.inFlight.conclude(probe, false, SendResult.SENT);
			return;
		}
		this.whenSilent.run();
		doubtAddress(probe);
		boolean askedAgain = !probe.isRefused() && this.shortForm.insist(probe);
		MemberUri first = (probe.otherWatcher() != null) ? probe.otherWatcher() : this.goBetweens.of(probe.target());
		askHelpers(probe, new HelperChoice(this.table, this.abilities, probe.target(), first));
		if (probe.isDirect() && !askedAgain) {
			giveUp(probe);
		}
	}

	private void askHelpers(Probe probe, HelperChoice choice) {
		while (probe.helpers().count() < options().indirectProbes()) {
			MemberUri helper = choice.next();
			if (helper == null) {
				return;
			}
			if (this.messenger.ping(helper, probe.data()) == SendResult.SENT) {
				probe.helpers().ask(helper, choice.isCapable(helper), this.environment.nanoTime());
			}
		}
	}

	/**
	 * Takes in that a helper hears nothing either. If this node stood still since it
	 * asked, that is old, and the target's answer may be next in the queue: the end of
	 * the period will tell.
	 */
	void receive(Message.Nack nack) {
		Probe probe = this.inFlight.answeredBy(nack.data());
		if (probe != null && nack.sender() != null) {
			probe.helpers().nack(nack.sender(), nack.refused());
			if (probe.helpers().wereAskedWithin(options().protocolPeriod(), this.environment.nanoTime())) {
				reconsider(probe);
			}
		}
	}

	/**
	 * When no helper hears the target, or enough were refused, there is nothing to wait
	 * for before the target is suspected, and may begin to refute. Should it answer
	 * within the period all the same, it has more time for that. If it is suspected
	 * already, every refusal counts.
	 */
	private void reconsider(Probe probe) {
		if (probe.helpers().leaveNoHope()) {
			if (!probe.isRefused()) {
				askNeighboursOf(probe);
			}
			this.accusations.blame(probe);
		}
		if (probe.isRefused() && this.table.suspicions().of(probe.target()) != null) {
			this.accusations.accuse(probe);
		}
	}

	/** Nobody answered until the end of the period. */
	void giveUp(Probe probe) {
		if (!probe.isDone()) {
			this.isolation.missed(probe.target());
			this.inFlight.conclude(probe, false, SendResult.SENT);
			this.accusations.blame(probe);
		}
	}

	/** Whether somebody is being probed. */
	boolean isUnderWay(MemberUri target) {
		return !this.inFlight.of(target).isEmpty();
	}

	/** Ends all probes: nobody will answer any more. */
	void abandon() {
		this.inFlight.abandon();
		List.copyOf(this.heldResults.keySet()).forEach(this::releaseResults);
	}

	/** Takes in that PINGs to somebody could not be sent after all. */
	void undeliverable(MemberUri target, SendResult why) {
		for (Probe probe : this.inFlight.of(target)) {
			if (probe.isRequested()) {
				this.inFlight.conclude(probe, false, why);
			}
			else {
				askHelpers(probe);
			}
		}
	}

	// Answers

	/** Takes in an ACK for this node. */
	void receive(Message.Ack ack) {
		ProbeData data = ack.data();
		Probe probe = this.inFlight.answeredBy(data);
		if (probe != null) {
			this.isolation.answeredBy(ack.sender());
			locate(probe, ack.sender());
			if (probe.isRequested() && isCutShort(ack)) {
				this.heldResults.putIfAbsent(probe.target(), new ArrayList<>());
			}
			end(probe, data, this.abilities.heardTarget(data));
			this.heldResults.remove(probe.target(), List.of());
		}
		if (this.heldResults.containsKey(ack.sender()) && !isCutShort(ack)) {
			releaseResults(ack.sender());
		}
	}

	/**
	 * Whether the sender will tell of itself only when this node has answered in turn,
	 * see {@link AddressValidation}.
	 */
	private static boolean isCutShort(Message.Ack ack) {
		return ack.data().extra().containsKey(ProbeData.TARGET_INTRODUCTION)
				&& ack.events().stream().noneMatch((rumor) -> rumor.uri().equals(ack.sender()));
	}

	/**
	 * Takes in an answer in the short form, which is never passed on: who answers instead
	 * of the target is at its address.
	 */
	void receive(Message.ShortAck ack) {
		Probe probe = this.inFlight.numbered(ack.sequence());
		if (probe == null) {
			return;
		}
		this.isolation.answeredBy(ack.sender());
		locate(probe, ack.sender());
		if (probe.target().equals(ack.sender())) {
			end(probe, (ack.answeredAt() > 0) ? probe.data().answered(ack.answeredAt()) : probe.data(), ack.digest());
		}
	}

	/**
	 * Learns where members are. As long as no helpers were asked, nobody but the target
	 * got the PING; if somebody else answers, that one is where the target was.
	 */
	private void locate(Probe probe, @Nullable MemberUri answering) {
		if (this.goBetweens.answered(probe.target(), answering)) {
			this.environment.reached(probe.target(), probe.target().equals(answering) ? null : answering);
		}
		if (probe.target().equals(answering)) {
			this.environment.confirmAddress(probe.target());
			if (probe.isSecret()) {
				this.table.addresses().trust(probe.target());
			}
		}
		else if (probe.isDirect()) {
			this.environment.doubtAddress(probe.target());
		}
	}

	private void end(Probe probe, ProbeData answer, @Nullable Long digest) {
		long now = this.environment.nanoTime();
		Duration roundTrip = probe.roundTrip(now);
		if (roundTrip == null && probe.isDirect()) {
			this.table.answeredWithin(probe.target(), probe.elapsed(now));
		}
		this.table.heardFrom(probe.target(), answer.clockDelta(this.environment.nowMicros(), probe.elapsed(now)),
				roundTrip);
		if (!probe.isRequested() && !this.table.isSelf(probe.target())) {
			this.health.better();
		}
		if (digest != null) {
			this.reconciliation.answered(probe.target(), digest);
		}
		this.inFlight.conclude(probe, true, SendResult.SENT);
	}

	// Probes on request

	/** Finds out whether somebody is at its address, with no more than that takes. */
	void validate(MemberUri uri) {
		Probe probe = this.inFlight.begin(this.table.selfUri(), uri, (conclusion) -> {
		});
		probe.expectsAnswer(false);
		probe.endsWith(this.clock.after(options().protocolPeriod(),
				() -> this.inFlight.conclude(probe, false, SendResult.SENT)));
		this.table.addresses().send(uri, this.shortForm.shortest(probe));
	}

	/** Pings somebody once. The result comes after what it says of itself. */
	void ask(MemberUri uri, Consumer<ProbeResult> whenDone) {
		Probe probe = this.inFlight.begin(this.table.selfUri(), uri,
				(conclusion) -> report(uri, () -> whenDone.accept(conclusion.toResult())));
		SendResult sent = this.messenger.ping(uri, probe.data());
		if (sent == SendResult.SENT) {
			this.clock.after(options().ackTimeout(), () -> {
				doubtAddress(probe);
				this.inFlight.conclude(probe, false, SendResult.SENT);
				releaseResults(uri);
			});
		}
		else {
			this.inFlight.conclude(probe, false, sent);
		}
	}

	private void report(MemberUri target, Runnable result) {
		List<Runnable> held = this.heldResults.get(target);
		if (held != null) {
			held.add(result);
		}
		else {
			result.run();
		}
	}

	private void releaseResults(@Nullable MemberUri target) {
		List<Runnable> held = this.heldResults.remove(target);
		if (held != null) {
			held.forEach(Runnable::run);
		}
	}

	/** See {@link SwimProtocol#call}. */
	void call(MemberUri uri, MemberUri via, Runnable whenAnswered) {
		Probe probe = this.inFlight.begin(this.table.selfUri(), uri, (conclusion) -> {
			if (conclusion.outcome() != ProbeOutcome.FAILED) {
				whenAnswered.run();
			}
		});
		probe.expectsAnswer(false);
		if (!via.equals(uri)) {
			probe.shown();
			probe.repeated();
		}
		probe.endsWith(this.clock.after(options().protocolPeriod(), () -> {
			doubtAddress(probe);
			this.inFlight.conclude(probe, false, SendResult.SENT);
		}));
		this.messenger.call(via, probe.data());
	}

	/**
	 * Pings, in its own name and with itself as the target, whoever listens on a port.
	 * @return to how many networks that went
	 */
	int broadcast(int port) {
		MemberUri self = this.table.selfUri();
		int networks = 0;
		for (MemberUri address : this.environment.broadcastAddresses(port)) {
			this.table.addresses().trust(address);
			if (this.messenger.ping(address, this.inFlight.stamp(self, self)) == SendResult.SENT) {
				networks++;
			}
		}
		return networks;
	}

}
