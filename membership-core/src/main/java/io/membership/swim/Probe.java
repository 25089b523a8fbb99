package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipObserver.ProbeOutcome;
import io.membership.MembershipOptions;
import io.membership.ProbeResult;
import io.membership.message.Message;
import io.membership.message.Message.Ability;
import io.membership.message.ProbeData;
import io.membership.message.Rumor;

/**
 * A probe has a reason, which says how it begins and whether silence counts against the
 * target; the rest is the same (SWIM §4.1). The target is pinged; if it is late, this
 * node {@linkplain Paths#knock knocks}; if it stays silent or is refused, {@link Helpers}
 * are asked. An answer on whatever path ends the probe, or else its time does.
 */
final class Probe {

	private final Scheduler scheduler;

	private final AddressResolver resolver;

	private final EventSink events;

	private final Supplier<MembershipOptions> options;

	private final LocalHealth health;

	private final MemberTable table;

	private final Abilities abilities;

	private final AddressValidation addresses;

	private final Messenger messenger;

	private final Paths paths;

	private final Reconciliation reconciliation;

	private final Probes probes;

	private final Reason reason;

	private final MemberUri target;

	private final ProbeData data;

	private final Listener listener;

	/** What was known of the target when the probe began. */
	private final @Nullable Rumor known;

	private final long begunNanos;

	private final Helpers helpers = new Helpers();

	private final Clock.Timer next;

	private final Clock.Timer end;

	private @Nullable MemberUri via;

	private @Nullable Rumor word;

	private @Nullable Duration timeLimit;

	/** The time that opening TCP connections may take, which the target gets on top. */
	private final Duration connectionDelay;

	/** The number of its short form, once {@link Probes} has given it one. */
	private @Nullable Integer number;

	private boolean pingedInFull;

	private boolean repeated;

	private boolean blamed;

	private boolean timedOut;

	private SendResult sent = SendResult.SENT;

	private @Nullable ProbeResult result;

	Probe(Scheduler scheduler, AddressResolver resolver, EventSink events, Supplier<MembershipOptions> options,
			Clock clock, LocalHealth health, MemberTable table, Abilities abilities, AddressValidation addresses,
			Messenger messenger, Paths paths, Reconciliation reconciliation, Probes probes, Reason reason,
			ProbeData data, Listener listener) {
		this.scheduler = scheduler;
		this.resolver = resolver;
		this.events = events;
		this.options = options;
		this.health = health;
		this.table = table;
		this.abilities = abilities;
		this.addresses = addresses;
		this.messenger = messenger;
		this.paths = paths;
		this.reconciliation = reconciliation;
		this.probes = probes;
		this.reason = reason;
		this.data = data;
		this.listener = listener;
		this.target = Objects.requireNonNull(data.target());
		this.known = table.get(this.target);
		this.end = (reason.accuses() || reason == Reason.FINAL_PING) ? clock.deadline() : clock.timer();
		this.connectionDelay = this.paths.connectionDelay(this.target);
		this.begunNanos = scheduler.nanoTime();
		this.next = clock.deadline();
	}

	/** Sets what is said of the target, for {@link Reason#WORD}. */
	Probe telling(Rumor said) {
		this.word = said;
		return this;
	}

	/** Sets how long the probe lasts, in place of the time that its reason implies. */
	Probe within(Duration limit) {
		this.timeLimit = limit;
		return this;
	}

	/** Sets who passes on a {@link Reason#CALL}, or else is asked for help first. */
	Probe through(@Nullable MemberUri member) {
		this.via = member;
		return this;
	}

	void begin() {
		if (this.reason != Reason.TURN) {
			this.end.in(duration().plus(this.connectionDelay), this::giveUp);
		}
		switch (this.reason) {
			case TURN, HASTE -> awaitAnswer(pingShortly());
			case WORD -> awaitAnswer(pingInFull());
			case DOUBT -> knockAtOnce(pingInFull());
			case LINE -> knockTwice();
			case NEIGHBOUR -> knockAtOnce(SendResult.SENT);
			case WISH, FINAL_PING -> sent(pingInFull());
			case CALL -> this.messenger.call(Objects.requireNonNullElse(this.via, this.target), this.data);
			case VALIDATION -> this.addresses.send(this.target, barePing());
		}
	}

	private Duration duration() {
		if (this.timeLimit != null) {
			return this.timeLimit;
		}
		Duration time = (this.reason == Reason.WISH) ? this.options.get().ackTimeout()
				: this.options.get().protocolPeriod();
		return this.reason.accuses() ? this.health.stretch(time) : time;
	}

	// PINGs

	private SendResult pingInFull() {
		this.pingedInFull = true;
		return (this.word != null) ? this.messenger.confront(this.word, this.data)
				: this.messenger.ping(this.target, this.data);
	}

	/**
	 * In the short form the digests of the two views stand for what the full form repeats
	 * each time: who both are, and what each thinks of the other.
	 */
	private SendResult pingShortly() {
		return suitsShortForm() ? this.messenger.send(this.target, shortPing(), !this.reconciliation.isAgreed())
				: pingInFull();
	}

	private Message barePing() {
		return suitsShortForm() ? shortPing().apply(List.of())
				: new Message.Ping(this.table.selfUri(), this.data, List.of());
	}

	/**
	 * Who is not alive may have come back as something else, and without a timeout there
	 * is no time for a second try.
	 */
	private boolean suitsShortForm() {
		return foundTarget(MemberStatus.ALIVE) && this.table.self().isAlive()
				&& this.abilities.can(this.target, Ability.VIEW_DIGEST) && !this.options.get().ackTimeout().isZero();
	}

	private Function<List<Rumor>, Message> shortPing() {
		int sequence = this.probes.number(this);
		return (rumors) -> new Message.ShortPing(this.table.selfUri(), sequence, this.table.digest(), rumors);
	}

	/** Takes in what became of a PING, at once or when a name was looked up. */
	void sent(SendResult how) {
		if (how == SendResult.SENT) {
			return;
		}
		if (this.reason.accuses()) {
			askHelpers();
		}
		else {
			this.sent = how;
			close();
		}
	}

	// Silence

	/** No timeout means no answer in time, not one that is quicker than a timer. */
	private void awaitAnswer(SendResult how) {
		Duration timeout = this.paths.timeout(this.target);
		if (how == SendResult.SENT && !timeout.isZero()) {
			Duration usual = this.paths.untilKnock(this.target);
			this.next.in(usual, () -> late(timeout, timeout.minus(usual)));
		}
		else {
			askHelpers();
		}
	}

	/** As long as helpers reach the target, nobody else finds out that it has moved. */
	private void late(Duration timeout, Duration left) {
		this.resolver.recheckAddress(this.target);
		if (!knock(left.plus(Paths.patience(timeout, this.health.stretch(this.options.get().protocolPeriod()))))) {
			askHelpers();
		}
	}

	private void knockAtOnce(SendResult how) {
		if (how != SendResult.SENT || !knock(this.paths.timeout(this.target))) {
			awaitAnswer(how);
		}
	}

	/**
	 * A process closes its sockets one by one, so the first knock may be too early. The
	 * helpers are asked together with the second, because the target's host may have no
	 * refusal left for this node's host.
	 */
	private void knockTwice() {
		if (!knock(Duration.ZERO)) {
			awaitAnswer(pingInFull());
			return;
		}
		this.next.in(this.paths.untilHelpersAfterBreak(this.target), () -> {
			knock(Duration.ZERO);
			this.next.cancel();
			askHelpers();
		});
	}

	private boolean knock(Duration patience) {
		boolean knocked = this.paths.knock(this.target, this.data, this::refused);
		if (knocked) {
			this.repeated = true;
			this.next.in(patience, this::askHelpers);
		}
		return knocked;
	}

	private void refused() {
		this.health.heard();
		if (!isOver()) {
			this.helpers.refused(this.table.selfUri());
			this.listener.refused(this);
			askHelpers();
			this.listener.witnessed(this);
		}
	}

	/**
	 * Nobody is given up without one PING as the reference sends it: the target may have
	 * been replaced by a reference node, and a knock may not get through.
	 */
	private void askHelpers() {
		if (isOver() || !isDirect()) {
			return;
		}
		if (!this.table.isLiving(this.target)) {
			close();
			return;
		}
		this.listener.silent(this);
		this.resolver.recheckAddress(this.target);
		boolean insisted = !this.pingedInFull && !this.helpers.isRefused() && pingInFull() == SendResult.SENT;
		this.repeated |= insisted;
		ask(this.paths.helpers(this.target, this.via, isCrashLikely()));
		if (isDirect() && !insisted) {
			giveUp();
		}
	}

	private boolean isCrashLikely() {
		return this.reason == Reason.LINE || this.helpers.isRefused();
	}

	private void ask(Supplier<@Nullable MemberUri> candidates) {
		ProbeData request = isCrashLikely() ? this.data.with(ProbeData.CRASH_HINT, true) : this.data;
		MemberUri helper;
		while (this.helpers.count() < this.options.get().indirectProbes() && (helper = candidates.get()) != null) {
			if (!this.helpers.wasAsked(helper) && this.messenger.ping(helper, request) == SendResult.SENT) {
				this.helpers.ask(helper, this.abilities.can(helper, Ability.NEGATIVE_ACKS), this.scheduler.nanoTime());
			}
		}
	}

	/**
	 * Takes in that a helper hears nothing either. If this node stood still since it
	 * asked, that is old, and the target's answer may be next in the queue: the end will
	 * tell.
	 */
	void nack(MemberUri helper, boolean wasRefused) {
		this.helpers.nack(helper, wasRefused);
		if (this.helpers.wereAskedWithin(this.options.get().protocolPeriod(), this.scheduler.nanoTime())
				&& (this.helpers.isRefused() || !mayBeConnecting())) {
			this.listener.witnessed(this);
		}
	}

	/** Helpers give up before a distant member can have answered over new connections. */
	private boolean mayBeConnecting() {
		return !this.connectionDelay.isZero()
				&& elapsed().compareTo(this.connectionDelay.plus(this.options.get().ackTimeout())) < 0;
	}

	// The end

	/** Ends a periodic probe, after the time that opening connections may have taken. */
	void periodEnded() {
		if (this.connectionDelay.isZero()) {
			giveUp();
		}
		else if (!this.end.isWaiting()) {
			this.end.in(this.connectionDelay, this::giveUp);
		}
	}

	/** Its time is over. */
	void giveUp() {
		boolean isUnanswered = !isOver();
		this.timedOut |= isUnanswered;
		if (isUnanswered && (this.reason == Reason.WISH || this.reason == Reason.CALL)) {
			this.resolver.recheckAddress(this.target);
		}
		close();
		if (isUnanswered) {
			this.listener.unanswered(this);
		}
	}

	/** Settles the result, which the listener learns with {@link #close()}. */
	void answered() {
		Duration elapsed = elapsed();
		this.result = new ProbeResult.Alive(elapsed);
		this.events.observer().probed(isDirect() ? ProbeOutcome.DIRECT : ProbeOutcome.INDIRECT, elapsed);
	}

	/**
	 * Ends the probe without blaming anybody. That the dead are silent, and seeds that do
	 * not run, is no failure that anybody should count.
	 */
	void close() {
		if (!isOver()) {
			this.result = (this.sent == SendResult.SENT) ? new ProbeResult.NoResponse()
					: new ProbeResult.NotSent(this.sent.reason());
			if (this.known != null && !this.known.isGone() && (this.reason.accuses() || this.reason == Reason.WISH)) {
				this.events.observer().probed(ProbeOutcome.FAILED, elapsed());
			}
		}
		this.next.cancel();
		this.end.cancel();
		if (this.probes.remove(this)) {
			this.listener.over(this, Objects.requireNonNull(this.result));
		}
	}

	/** Whether somebody is still to be blamed for the silence; true only once. */
	boolean takeBlame() {
		boolean due = !this.blamed;
		this.blamed = true;
		return due;
	}

	Reason reason() {
		return this.reason;
	}

	MemberUri target() {
		return this.target;
	}

	ProbeData data() {
		return this.data;
	}

	Helpers helpers() {
		return this.helpers;
	}

	@Nullable Integer number() {
		return this.number;
	}

	void setNumber(int number) {
		this.number = number;
	}

	boolean isOver() {
		return this.result != null;
	}

	boolean hasTimedOut() {
		return this.timedOut;
	}

	/** Whether no helper was asked yet. */
	boolean isDirect() {
		return this.helpers.count() == 0;
	}

	/** Whether only the target can know what to answer. */
	boolean isSecret() {
		return isDirect() && (this.reason != Reason.CALL || this.via == null || this.via.equals(this.target));
	}

	/**
	 * Whether there was one PING, so that its answer measures a round trip (Karn's
	 * algorithm, RFC 6298 §3).
	 */
	boolean isSingle() {
		return isSecret() && !this.repeated;
	}

	/** Whether the target had a status when the probe began. */
	boolean foundTarget(MemberStatus status) {
		return this.known != null && this.known.status() == status;
	}

	/**
	 * Whether the target told something of itself since the probe began: it lived, or
	 * lives anew, whatever its silence meant.
	 */
	boolean isOvertakenBy(Rumor now) {
		return !this.table.isReference() && (this.known == null || now.incarnation() > this.known.incarnation());
	}

	Duration elapsed() {
		return Duration.ofNanos(this.scheduler.nanoTime() - this.begunNanos);
	}

	/** Why somebody is probed. */
	enum Reason {

		/** It is its turn. Ends with the period. */
		TURN(true),

		/** Many go or come back at once, so it does not wait for its turn. */
		HASTE(true),

		/** A DEAD rumor about it is being verified, see {@link DeathVerifier}. */
		WORD(true),

		/** A call of the application failed. */
		DOUBT(true),

		/** Its lifeline broke. */
		LINE(true),

		/** Its host may tell that it is gone, see {@link Neighbours}. */
		NEIGHBOUR(true),

		/** It is about to be declared dead, see {@link FinalPings}. */
		FINAL_PING(false),

		/** The application asks, or this node greets. Ends after the ack timeout. */
		WISH(false),

		/** See {@code SwimProtocol.call}. */
		CALL(false),

		/**
		 * It has to show that it is at its address, and is sent as little as possible.
		 */
		VALIDATION(false);

		/**
		 * Whether silence counts against the target; otherwise it is pinged only once.
		 */
		private final boolean accuses;

		Reason(boolean accuses) {
			this.accuses = accuses;
		}

		boolean accuses() {
			return this.accuses;
		}

	}

	/** Who learns what comes of a probe. */
	@FunctionalInterface
	interface Listener {

		/** It has ended in any way; called once. */
		void over(Probe probe, ProbeResult result);

		/** The target's host refused this node. */
		default void refused(Probe probe) {
		}

		/** One of the living does not answer, and helpers are about to be asked. */
		default void silent(Probe probe) {
		}

		/** One more member has probed the target in vain. */
		default void witnessed(Probe probe) {
		}

		/** It has ended, and the target had all its time. */
		default void unanswered(Probe probe) {
		}

	}

	/** Constructs the probes of one node. */
	@FunctionalInterface
	interface Factory {

		Probe create(Reason reason, ProbeData data, Listener listener);

	}

}
