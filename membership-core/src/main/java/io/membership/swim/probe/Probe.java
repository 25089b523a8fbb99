package io.membership.swim.probe;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipObserver.ProbeOutcome;
import io.membership.MembershipOptions;
import io.membership.ProbeResult;
import io.membership.message.Message;
import io.membership.message.Message.Capability;
import io.membership.message.ProbeData;
import io.membership.message.Rumor;
import io.membership.swim.gossip.AddressValidation;
import io.membership.swim.gossip.PiggybackSender;
import io.membership.swim.state.AddressResolver;
import io.membership.swim.state.Capabilities;
import io.membership.swim.state.EventSink;
import io.membership.swim.state.LocalHealth;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.PauseAwareClock;
import io.membership.swim.state.Scheduler;
import io.membership.swim.state.SendResult;
import io.membership.swim.sync.AntiEntropyScheduler;
import org.jspecify.annotations.Nullable;

/**
 * One probe of one member (SWIM §4.1). This node first pings the target. If the ACK is
 * late, it sends a {@linkplain ProbeRouting#probeRefusal refusal probe} to find out
 * whether the target's port is closed. If there is still no ACK, or the port is closed,
 * it asks other members to probe the target indirectly. The probe ends with an ACK over
 * any path, or with a timeout.
 * <p>
 * The {@link Reason} determines the first step, and whether a missing ACK starts a
 * suspicion.
 */
public final class Probe {

	private final Scheduler scheduler;

	private final AddressResolver resolver;

	private final EventSink events;

	private final Supplier<MembershipOptions> options;

	private final LocalHealth health;

	private final MemberTable table;

	private final Capabilities capabilities;

	private final AddressValidation addresses;

	private final PiggybackSender piggyback;

	private final ProbeRouting routing;

	private final AntiEntropyScheduler antiEntropy;

	private final InflightProbes probes;

	private final Reason reason;

	private final MemberUri target;

	private final ProbeData data;

	private final Listener listener;

	/** The target's state when the probe started, or {@code null} for a non-member. */
	private final @Nullable Rumor initialState;

	private final long startNanos;

	private final IndirectProbe indirect = new IndirectProbe();

	private final PauseAwareClock.Timer stepTimer;

	private final PauseAwareClock.Timer timeoutTimer;

	private @Nullable MemberUri via;

	private @Nullable Rumor rumor;

	private @Nullable Duration timeLimit;

	/**
	 * The extra time that the target gets because TCP connections may have to be opened.
	 */
	private final Duration connectionDelay;

	/**
	 * The sequence number of the short PING, once {@link InflightProbes} has assigned
	 * one.
	 */
	private @Nullable Integer sequence;

	private boolean sentFullPing;

	private boolean retried;

	private boolean failureReported;

	private boolean timedOut;

	private SendResult sendResult = SendResult.SENT;

	private @Nullable ProbeResult result;

	public Probe(Scheduler scheduler, AddressResolver resolver, EventSink events, Supplier<MembershipOptions> options,
			PauseAwareClock clock, LocalHealth health, MemberTable table, Capabilities capabilities,
			AddressValidation addresses, PiggybackSender piggyback, ProbeRouting routing,
			AntiEntropyScheduler antiEntropy, InflightProbes probes, Reason reason, ProbeData data, Listener listener) {
		this.scheduler = scheduler;
		this.resolver = resolver;
		this.events = events;
		this.options = options;
		this.health = health;
		this.table = table;
		this.capabilities = capabilities;
		this.addresses = addresses;
		this.piggyback = piggyback;
		this.routing = routing;
		this.antiEntropy = antiEntropy;
		this.probes = probes;
		this.reason = reason;
		this.data = data;
		this.listener = listener;
		this.target = Objects.requireNonNull(data.target());
		this.initialState = table.get(this.target);
		this.timeoutTimer = (reason.suspectsOnFailure() || reason == Reason.FINAL_PING) ? clock.deadline()
				: clock.timer();
		this.connectionDelay = this.routing.connectionDelay(this.target);
		this.startNanos = scheduler.nanoTime();
		this.stepTimer = clock.deadline();
	}

	/** Sets the SUSPECT or DEAD rumor that the PING carries for the target to refute. */
	Probe withRumor(Rumor rumor) {
		this.rumor = rumor;
		return this;
	}

	/** Sets the probe's timeout, overriding the default for its reason. */
	Probe withTimeout(Duration limit) {
		this.timeLimit = limit;
		return this;
	}

	/**
	 * Sets the member that forwards a {@link Reason#ROLL_CALL} ping. For other reasons,
	 * sets the preferred indirect prober.
	 */
	Probe via(@Nullable MemberUri member) {
		this.via = member;
		return this;
	}

	void start() {
		if (this.reason != Reason.PERIODIC) {
			this.timeoutTimer.schedule(duration().plus(this.connectionDelay), this::timeOut);
		}
		switch (this.reason) {
			case PERIODIC, EXPEDITED -> awaitAck(sendShortPingIfPossible());
			case VERIFY_DEATH -> awaitAck(sendFullPing());
			case CALL_FAILED -> probeRefusalNow(sendFullPing());
			case LIFELINE_BROKEN -> probeRefusalTwice();
			case SAME_HOST -> probeRefusalNow(SendResult.SENT);
			case REQUESTED, FINAL_PING -> onSendResult(sendFullPing());
			case ROLL_CALL ->
				this.piggyback.pingWithoutGossip(Objects.requireNonNullElse(this.via, this.target), this.data);
			case VALIDATION -> this.addresses.send(this.target, minimalPing());
		}
	}

	private Duration duration() {
		if (this.timeLimit != null) {
			return this.timeLimit;
		}
		Duration time = (this.reason == Reason.REQUESTED) ? this.options.get().ackTimeout()
				: this.options.get().protocolPeriod();
		return this.reason.suspectsOnFailure() ? this.health.scale(time) : time;
	}

	// Sending PINGs

	private SendResult sendFullPing() {
		this.sentFullPing = true;
		return (this.rumor != null) ? this.piggyback.pingWithRumor(this.rumor, this.data)
				: this.piggyback.ping(this.target, this.data);
	}

	/**
	 * Sends a short PING if possible, and otherwise a full one. In the short form, a
	 * member list digest replaces the states of the sender and the target.
	 */
	private SendResult sendShortPingIfPossible() {
		return canUseShortPing() ? this.piggyback.send(this.target, shortPing(), !this.antiEntropy.isInSync())
				: sendFullPing();
	}

	private Message minimalPing() {
		return canUseShortPing() ? shortPing().apply(List.of())
				: new Message.Ping(this.table.selfUri(), this.data, List.of());
	}

	/**
	 * Returns whether a short PING can be used. A member that is not alive may have
	 * restarted with other capabilities. An ack timeout of zero leaves no time to retry
	 * with a full PING.
	 */
	private boolean canUseShortPing() {
		return startedWithStatus(MemberStatus.ALIVE) && this.table.self().isAlive()
				&& this.capabilities.isSupportedBy(this.target, Capability.VIEW_DIGEST)
				&& !this.options.get().ackTimeout().isZero();
	}

	private Function<List<Rumor>, Message> shortPing() {
		int sequence = this.probes.assignSequence(this);
		return (rumors) -> new Message.ShortPing(this.table.selfUri(), sequence, this.table.digest(), rumors);
	}

	/**
	 * Handles the result of sending a PING, which is reported immediately or after name
	 * resolution.
	 */
	public void onSendResult(SendResult sendResult) {
		if (sendResult == SendResult.SENT) {
			return;
		}
		if (this.reason.suspectsOnFailure()) {
			startIndirectProbe();
		}
		else {
			this.sendResult = sendResult;
			close();
		}
	}

	// Handling a missing ACK

	/**
	 * Waits for a direct ACK. With a timeout of zero, indirect probing starts
	 * immediately, so that no ACK can beat a zero-delay timer.
	 */
	private void awaitAck(SendResult sendResult) {
		Duration timeout = this.routing.timeout(this.target);
		if (sendResult == SendResult.SENT && !timeout.isZero()) {
			Duration delay = this.routing.refusalProbeDelay(this.target);
			this.stepTimer.schedule(delay, () -> onAckLate(timeout, timeout.minus(delay)));
		}
		else {
			startIndirectProbe();
		}
	}

	/**
	 * Handles a late ACK. The target's address is resolved again, because successful
	 * indirect probes would otherwise hide that it has changed.
	 */
	private void onAckLate(Duration timeout, Duration remaining) {
		this.resolver.recheckAddress(this.target);
		if (!probeRefusal(remaining.plus(
				ProbeRouting.refusalProbeExtension(timeout, this.health.scale(this.options.get().protocolPeriod()))))) {
			startIndirectProbe();
		}
	}

	private void probeRefusalNow(SendResult sendResult) {
		if (sendResult != SendResult.SENT || !probeRefusal(this.routing.timeout(this.target))) {
			awaitAck(sendResult);
		}
	}

	/**
	 * Sends two refusal probes. An exiting process closes its sockets one by one, so the
	 * first may arrive too early. Indirect probing starts together with the second,
	 * because the target's host may have exhausted its ICMP rate limit for this node's
	 * host.
	 */
	private void probeRefusalTwice() {
		if (!probeRefusal(Duration.ZERO)) {
			awaitAck(sendFullPing());
			return;
		}
		this.stepTimer.schedule(this.routing.indirectProbeDelayAfterBreak(this.target), () -> {
			probeRefusal(Duration.ZERO);
			this.stepTimer.cancel();
			startIndirectProbe();
		});
	}

	private boolean probeRefusal(Duration timeout) {
		boolean wasSent = this.routing.probeRefusal(this.target, this.data, this::onRefused);
		if (wasSent) {
			this.retried = true;
			this.stepTimer.schedule(timeout, this::startIndirectProbe);
		}
		return wasSent;
	}

	private void onRefused() {
		this.health.onPacketReceived();
		if (!isCompleted()) {
			this.indirect.recordRefusal(this.table.selfUri());
			this.listener.onRefused(this);
			startIndirectProbe();
			this.listener.onFailureConfirmed(this);
		}
	}

	/**
	 * Starts indirect probing. Unless the target's port was found closed, the target also
	 * gets a full PING if it has not had one. It may have been replaced by a Tarantool
	 * node, which ignores short PINGs, and the refusal probe may have been blocked.
	 */
	private void startIndirectProbe() {
		if (isCompleted() || !isDirect()) {
			return;
		}
		if (!this.table.isAliveOrSuspect(this.target)) {
			close();
			return;
		}
		this.listener.onDirectProbeFailed(this);
		this.resolver.recheckAddress(this.target);
		boolean resent = !this.sentFullPing && !this.indirect.hasRefusal() && sendFullPing() == SendResult.SENT;
		this.retried |= resent;
		sendIndirectRequests(this.routing.indirectProbers(this.target, this.via, isCrashLikely()));
		if (isDirect() && !resent) {
			timeOut();
		}
	}

	private boolean isCrashLikely() {
		return this.reason == Reason.LIFELINE_BROKEN || this.indirect.hasRefusal();
	}

	private void sendIndirectRequests(Supplier<@Nullable MemberUri> candidates) {
		ProbeData request = isCrashLikely() ? this.data.with(ProbeData.CRASH_HINT, true) : this.data;
		MemberUri prober;
		while (this.indirect.count() < this.options.get().indirectProbes() && (prober = candidates.get()) != null) {
			if (!this.indirect.wasAsked(prober) && this.piggyback.ping(prober, request) == SendResult.SENT) {
				this.indirect.addProber(prober, this.capabilities.isSupportedBy(prober, Capability.NEGATIVE_ACKS),
						this.scheduler.nanoTime());
			}
		}
	}

	/**
	 * Handles a NACK from an indirect prober. If this node was paused since it sent the
	 * request, the NACK is stale and the target's ACK may be next in the receive queue.
	 * The decision is then left to the probe's timeout.
	 */
	void onNack(MemberUri prober, boolean wasRefused) {
		this.indirect.recordNack(prober, wasRefused);
		if (this.indirect.wereAskedWithin(this.options.get().protocolPeriod(), this.scheduler.nanoTime())
				&& (this.indirect.hasRefusal() || !mayBeConnecting())) {
			this.listener.onFailureConfirmed(this);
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
	void onPeriodEnd() {
		if (this.connectionDelay.isZero()) {
			timeOut();
		}
		else if (!this.timeoutTimer.isScheduled()) {
			this.timeoutTimer.schedule(this.connectionDelay, this::timeOut);
		}
	}

	/** Ends the probe because its timeout has expired. */
	void timeOut() {
		boolean isUnanswered = !isCompleted();
		this.timedOut |= isUnanswered;
		if (isUnanswered && (this.reason == Reason.REQUESTED || this.reason == Reason.ROLL_CALL)) {
			this.resolver.recheckAddress(this.target);
		}
		close();
		if (isUnanswered) {
			this.listener.onTimeout(this);
		}
	}

	/** Records a successful result. The listener receives it on {@link #close()}. */
	void markAnswered() {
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
		if (!isCompleted()) {
			this.result = (this.sendResult == SendResult.SENT) ? new ProbeResult.NoResponse()
					: new ProbeResult.NotSent(this.sendResult.reason());
			if (this.initialState != null && !this.initialState.isGone()
					&& (this.reason.suspectsOnFailure() || this.reason == Reason.REQUESTED)) {
				this.events.observer().probed(ProbeOutcome.FAILED, elapsed());
			}
		}
		this.stepTimer.cancel();
		this.timeoutTimer.cancel();
		if (this.probes.remove(this)) {
			this.listener.onCompleted(this, Objects.requireNonNull(this.result));
		}
	}

	/** Marks the failure as reported. Returns {@code true} only on the first call. */
	boolean markFailureReported() {
		boolean isFirst = !this.failureReported;
		this.failureReported = true;
		return isFirst;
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

	IndirectProbe indirect() {
		return this.indirect;
	}

	@Nullable Integer sequence() {
		return this.sequence;
	}

	void setSequence(int sequence) {
		this.sequence = sequence;
	}

	boolean isCompleted() {
		return this.result != null;
	}

	boolean hasTimedOut() {
		return this.timedOut;
	}

	/** Returns whether no indirect prober has been asked yet. */
	boolean isDirect() {
		return this.indirect.count() == 0;
	}

	/**
	 * Returns whether only the target has received the PING, so that no other member
	 * could produce a matching ACK.
	 */
	boolean isKnownOnlyToTarget() {
		return isDirect() && (this.reason != Reason.ROLL_CALL || this.via == null || this.via.equals(this.target));
	}

	/**
	 * Returns whether exactly one PING was sent, so that the ACK is a valid round-trip
	 * sample (Karn's algorithm, RFC 6298 §3).
	 */
	boolean isSinglePing() {
		return isKnownOnlyToTarget() && !this.retried;
	}

	/** Returns whether the target had the given status when the probe started. */
	boolean startedWithStatus(MemberStatus status) {
		return this.initialState != null && this.initialState.status() == status;
	}

	/**
	 * Returns whether the target has joined or raised its incarnation since the probe
	 * started. The target was then running, so a missing ACK is no longer evidence.
	 */
	boolean isSupersededBy(Rumor current) {
		return !this.table.isTarantoolMode()
				&& (this.initialState == null || current.incarnation() > this.initialState.incarnation());
	}

	Duration elapsed() {
		return Duration.ofNanos(this.scheduler.nanoTime() - this.startNanos);
	}

	/** The reason for a probe. */
	public enum Reason {

		/** The regular probe of a protocol period. It ends with the period. */
		PERIODIC(true),

		/**
		 * An extra probe, sent because many members seem to be failing or recovering
		 * together.
		 */
		EXPEDITED(true),

		/**
		 * A DEAD rumor about the target is being verified, see {@code DeathVerifier}.
		 */
		VERIFY_DEATH(true),

		/** The application reported a failed call to the target. */
		CALL_FAILED(true),

		/**
		 * The lifeline (idle TCP connection for crash detection) to the target broke.
		 */
		LIFELINE_BROKEN(true),

		/**
		 * The target's host may report its port as closed, see
		 * {@link HostFailureDetector}.
		 */
		SAME_HOST(true),

		/** The target is about to be declared dead, see {@link FinalPingSender}. */
		FINAL_PING(false),

		/**
		 * The application requested a ping, or this node is contacting an address such as
		 * a seed. The probe ends after the ack timeout.
		 */
		REQUESTED(false),

		/**
		 * A reachability check, sent directly or through a given member. The probe ends
		 * after one protocol period.
		 */
		ROLL_CALL(false),

		/**
		 * A minimal PING that validates the target's address.
		 */
		VALIDATION(false);

		/**
		 * Whether a missing ACK starts a suspicion. If not, the target is pinged only
		 * once.
		 */
		private final boolean suspectsOnFailure;

		Reason(boolean suspectsOnFailure) {
			this.suspectsOnFailure = suspectsOnFailure;
		}

		boolean suspectsOnFailure() {
			return this.suspectsOnFailure;
		}

	}

	/** Receives the progress and the result of a probe. */
	@FunctionalInterface
	public interface Listener {

		/** Called exactly once when the probe ends, with any result. */
		void onCompleted(Probe probe, ProbeResult result);

		/** Called when this node finds the target's port closed. */
		default void onRefused(Probe probe) {
		}

		/**
		 * Called when an alive or suspect target has not answered directly, just before
		 * indirect probing starts.
		 */
		default void onDirectProbeFailed(Probe probe) {
		}

		/** Called after each NACK or refusal. */
		default void onFailureConfirmed(Probe probe) {
		}

		/** Called when the probe has timed out without an ACK. */
		default void onTimeout(Probe probe) {
		}

	}

	/** Creates the probes of one node. */
	@FunctionalInterface
	public interface Factory {

		Probe create(Reason reason, ProbeData data, Listener listener);

	}

}
