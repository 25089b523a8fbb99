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
 * One probe of one member (SWIM §4.1). This node first pings the target. If the ACK is
 * late, it sends a {@linkplain Paths#knock refusal probe} to find out whether the
 * target's port is closed. If there is still no ACK, or the port is closed, it asks other
 * members to probe the target indirectly. The probe ends with an ACK over any path, or
 * with a timeout.
 * <p>
 * The {@link Reason} determines the first step, and whether a missing ACK starts a
 * suspicion.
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

	/** The target's state when the probe started, or {@code null} for a non-member. */
	private final @Nullable Rumor known;

	private final long begunNanos;

	private final Helpers helpers = new Helpers();

	private final Clock.Timer next;

	private final Clock.Timer end;

	private @Nullable MemberUri via;

	private @Nullable Rumor word;

	private @Nullable Duration timeLimit;

	/**
	 * The extra time that the target gets because TCP connections may have to be opened.
	 */
	private final Duration connectionDelay;

	/** The sequence number of the short PING, once {@link Probes} has assigned one. */
	private @Nullable Integer number;

	private boolean pingedInFull;

	private boolean repeated;

	private boolean blamed;

	private boolean timedOut;

	private SendResult sendResult = SendResult.SENT;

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

	/** Sets the SUSPECT or DEAD rumor that the PING carries for the target to refute. */
	Probe telling(Rumor said) {
		this.word = said;
		return this;
	}

	/** Sets the probe's timeout, overriding the default for its reason. */
	Probe within(Duration limit) {
		this.timeLimit = limit;
		return this;
	}

	/**
	 * Sets the member that forwards a {@link Reason#CALL} ping. For other reasons, sets
	 * the preferred indirect prober.
	 */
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

	// Sending PINGs

	private SendResult pingInFull() {
		this.pingedInFull = true;
		return (this.word != null) ? this.messenger.confront(this.word, this.data)
				: this.messenger.ping(this.target, this.data);
	}

	/**
	 * Sends a short PING if possible, and otherwise a full one. In the short form, a
	 * member list digest replaces the states of the sender and the target.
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
	 * Returns whether a short PING can be used. A member that is not alive may have
	 * restarted with other capabilities. An ack timeout of zero leaves no time to retry
	 * with a full PING.
	 */
	private boolean suitsShortForm() {
		return foundTarget(MemberStatus.ALIVE) && this.table.self().isAlive()
				&& this.abilities.can(this.target, Ability.VIEW_DIGEST) && !this.options.get().ackTimeout().isZero();
	}

	private Function<List<Rumor>, Message> shortPing() {
		int sequence = this.probes.number(this);
		return (rumors) -> new Message.ShortPing(this.table.selfUri(), sequence, this.table.digest(), rumors);
	}

	/**
	 * Handles the result of sending a PING, which is reported immediately or after name
	 * resolution.
	 */
	void sent(SendResult how) {
		if (how == SendResult.SENT) {
			return;
		}
		if (this.reason.accuses()) {
			askHelpers();
		}
		else {
			this.sendResult = how;
			close();
		}
	}

	// Handling a missing ACK

	/**
	 * Waits for a direct ACK. With a timeout of zero, indirect probing starts
	 * immediately, so that no ACK can beat a zero-delay timer.
	 */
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

	/**
	 * Handles a late ACK. The target's address is resolved again, because successful
	 * indirect probes would otherwise hide that it has changed.
	 */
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
	 * Sends two refusal probes. An exiting process closes its sockets one by one, so the
	 * first may arrive too early. Indirect probing starts together with the second,
	 * because the target's host may have exhausted its ICMP rate limit for this node's
	 * host.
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
	 * Starts indirect probing. Unless the target's port was found closed, the target also
	 * gets a full PING if it has not had one. It may have been replaced by a Tarantool
	 * node, which ignores short PINGs, and the refusal probe may have been blocked.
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
	 * Handles a NACK from an indirect prober. If this node was paused since it sent the
	 * request, the NACK is stale and the target's ACK may be next in the receive queue.
	 * The decision is then left to the probe's timeout.
	 */
	void nack(MemberUri helper, boolean wasRefused) {
		this.helpers.nack(helper, wasRefused);
		if (this.helpers.wereAskedWithin(this.options.get().protocolPeriod(), this.scheduler.nanoTime())
				&& (this.helpers.isRefused() || !mayBeConnecting())) {
			this.listener.witnessed(this);
		}
	}

	/**
	 * Returns whether TCP connections to the target may still be opening. Indirect
	 * probers send their NACK before a distant member can answer over new connections.
	 */
	private boolean mayBeConnecting() {
		return !this.connectionDelay.isZero()
				&& elapsed().compareTo(this.connectionDelay.plus(this.options.get().ackTimeout())) < 0;
	}

	// Completion

	/**
	 * Ends a periodic probe, after an extra delay if TCP connections had to be opened.
	 */
	void periodEnded() {
		if (this.connectionDelay.isZero()) {
			giveUp();
		}
		else if (!this.end.isWaiting()) {
			this.end.in(this.connectionDelay, this::giveUp);
		}
	}

	/** Ends the probe because its timeout has expired. */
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

	/** Records a successful result. The listener receives it on {@link #close()}. */
	void answered() {
		Duration elapsed = elapsed();
		this.result = new ProbeResult.Alive(elapsed);
		this.events.observer().probed(isDirect() ? ProbeOutcome.DIRECT : ProbeOutcome.INDIRECT, elapsed);
	}

	/**
	 * Ends the probe without starting a suspicion. Unanswered probes of dead members and
	 * of non-members, such as seeds that are down, are not counted as failures in the
	 * metrics.
	 */
	void close() {
		if (!isOver()) {
			this.result = (this.sendResult == SendResult.SENT) ? new ProbeResult.NoResponse()
					: new ProbeResult.NotSent(this.sendResult.reason());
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

	/** Marks the failure as reported. Returns {@code true} only on the first call. */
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

	/** Returns whether no indirect prober has been asked yet. */
	boolean isDirect() {
		return this.helpers.count() == 0;
	}

	/**
	 * Returns whether only the target has received the PING, so that no other member
	 * could produce a matching ACK.
	 */
	boolean isSecret() {
		return isDirect() && (this.reason != Reason.CALL || this.via == null || this.via.equals(this.target));
	}

	/**
	 * Returns whether exactly one PING was sent, so that the ACK is a valid round-trip
	 * sample (Karn's algorithm, RFC 6298 §3).
	 */
	boolean isSingle() {
		return isSecret() && !this.repeated;
	}

	/** Returns whether the target had the given status when the probe started. */
	boolean foundTarget(MemberStatus status) {
		return this.known != null && this.known.status() == status;
	}

	/**
	 * Returns whether the target has joined or raised its incarnation since the probe
	 * started. The target was then running, so a missing ACK is no longer evidence.
	 */
	boolean isOvertakenBy(Rumor now) {
		return !this.table.isReference() && (this.known == null || now.incarnation() > this.known.incarnation());
	}

	Duration elapsed() {
		return Duration.ofNanos(this.scheduler.nanoTime() - this.begunNanos);
	}

	/** The reason for a probe. */
	enum Reason {

		/** The regular probe of a protocol period. It ends with the period. */
		TURN(true),

		/**
		 * An extra probe, sent because many members seem to be failing or recovering
		 * together.
		 */
		HASTE(true),

		/**
		 * A DEAD rumor about the target is being verified, see {@link DeathVerifier}.
		 */
		WORD(true),

		/** The application reported a failed call to the target. */
		DOUBT(true),

		/**
		 * The lifeline (idle TCP connection for crash detection) to the target broke.
		 */
		LINE(true),

		/** The target's host may report its port as closed, see {@link Neighbours}. */
		NEIGHBOUR(true),

		/** The target is about to be declared dead, see {@link FinalPings}. */
		FINAL_PING(false),

		/**
		 * The application requested a ping, or this node is contacting an address such as
		 * a seed. The probe ends after the ack timeout.
		 */
		WISH(false),

		/**
		 * A reachability check, sent directly or through a given member. The probe ends
		 * after one protocol period.
		 */
		CALL(false),

		/**
		 * A minimal PING that validates the target's address.
		 */
		VALIDATION(false);

		/**
		 * Whether a missing ACK starts a suspicion. If not, the target is pinged only
		 * once.
		 */
		private final boolean accuses;

		Reason(boolean accuses) {
			this.accuses = accuses;
		}

		boolean accuses() {
			return this.accuses;
		}

	}

	/** Receives the progress and the result of a probe. */
	@FunctionalInterface
	interface Listener {

		/** Called exactly once when the probe ends, with any result. */
		void over(Probe probe, ProbeResult result);

		/** Called when this node finds the target's port closed. */
		default void refused(Probe probe) {
		}

		/**
		 * Called when an alive or suspect target has not answered directly, just before
		 * indirect probing starts.
		 */
		default void silent(Probe probe) {
		}

		/** Called after each NACK or refusal. */
		default void witnessed(Probe probe) {
		}

		/** Called when the probe has timed out without an ACK. */
		default void unanswered(Probe probe) {
		}

	}

	/** Creates the probes of one node. */
	@FunctionalInterface
	interface Factory {

		Probe create(Reason reason, ProbeData data, Listener listener);

	}

}
