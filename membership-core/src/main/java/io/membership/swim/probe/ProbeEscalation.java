package io.membership.swim.probe;

import java.time.Duration;
import java.util.function.Supplier;

import io.membership.MemberUri;
import io.membership.packet.ProbeData;
import io.membership.support.Durations;
import io.membership.swim.state.PauseAwareClock;
import io.membership.swim.state.SendResult;
import org.jspecify.annotations.Nullable;

/**
 * The steps that a {@link Probe} takes while its ACK is missing (SWIM §4.1). An ACK or
 * the probe's timeout ends them at any point. <pre>
 * first PING --ACK is late--&gt; refusal probe --still no ACK, or port closed--&gt; indirect probers
 * </pre> The {@linkplain ProbeRouting#probeRefusal refusal probe} is a second PING, sent
 * so that an ICMP port unreachable error can be detected. It is skipped where it does not
 * apply.
 */
final class ProbeEscalation {

	private final ProbeContext context;

	private final ProbeRouting routing;

	private final Probe probe;

	private final MemberUri target;

	private final Probe.Listener listener;

	private final IndirectProbe indirect = new IndirectProbe();

	private final PauseAwareClock.Timer stepTimer;

	private boolean hasRetried;

	ProbeEscalation(ProbeContext context, Probe probe, Probe.Listener listener) {
		this.context = context;
		this.routing = context.routing();
		this.probe = probe;
		this.target = probe.target();
		this.listener = listener;
		this.stepTimer = context.clock().responseTimer();
	}

	/**
	 * Waits for a direct ACK. If the timeout is zero, indirect probing starts
	 * immediately. A timer with zero delay would not guarantee that, because an ACK could
	 * be processed before the timer fires.
	 */
	void awaitAck(SendResult sendResult) {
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
	 * Handles a direct ACK that is overdue.
	 * <p>
	 * The target's address may have changed, so this method resolves the target's host
	 * name again. Waiting for the probe to fail would not work. Other members may already
	 * use the new address, so indirect probes would keep succeeding, and this node would
	 * never notice the change.
	 */
	private void onAckLate(Duration timeout, Duration remaining) {
		this.context.environment().recheckAddress(this.target);
		if (!probeRefusal(remaining.plus(this.routing.timeoutExtension(timeout)))) {
			startIndirectProbe();
		}
	}

	void probeRefusalNow(SendResult sendResult) {
		if (sendResult != SendResult.SENT || !probeRefusal(this.routing.timeout(this.target))) {
			awaitAck(sendResult);
		}
	}

	/**
	 * Checks twice whether the target's port is closed, after the TCP connection to the
	 * target broke. An exiting process closes its sockets one by one, so its UDP port may
	 * still be open at the first check.
	 * <p>
	 * Indirect probing starts together with the second check, because this node may get
	 * no ICMP error at all. The target's host limits the rate of ICMP errors, and may
	 * already have reached the limit for this node's host. The limit applies to each
	 * remote host separately, so an indirect prober on another host can still get an
	 * error.
	 */
	void probeRefusalTwice() {
		if (!probeRefusal(Duration.ZERO)) {
			awaitAck(this.probe.sendFullPing());
			return;
		}
		this.stepTimer.schedule(this.routing.indirectProbeDelayAfterBreak(this.target), () -> {
			probeRefusal(Duration.ZERO);
			this.stepTimer.cancel();
			startIndirectProbe();
		});
	}

	private boolean probeRefusal(Duration timeout) {
		boolean wasSent = this.routing.probeRefusal(this.target, this.probe.data(), this::onRefused);
		if (wasSent) {
			this.hasRetried = true;
			this.stepTimer.schedule(timeout, this::startIndirectProbe);
		}
		return wasSent;
	}

	private void onRefused() {
		this.context.health().onPacketReceived();
		if (!this.probe.isCompleted()) {
			this.indirect.recordRefusal(this.context.table().selfUri());
			this.listener.onRefused(this.probe);
			startIndirectProbe();
			this.listener.onFailureConfirmed(this.probe);
		}
	}

	/**
	 * Starts indirect probing.
	 * <p>
	 * This method also sends the target a full PING. The reason is that a Tarantool node
	 * may now run at the target's address, and Tarantool ignores short PINGs. The full
	 * PING is skipped if this probe has already sent one, or if the target's port was
	 * found closed.
	 * <p>
	 * The refusal probe does not count as that full PING. The refusal probe comes from
	 * another source port, which a firewall may block.
	 */
	void startIndirectProbe() {
		if (this.probe.isCompleted() || !isDirect()) {
			return;
		}
		if (!this.context.table().isAliveOrSuspect(this.target)) {
			this.probe.close();
			return;
		}
		this.listener.onDirectProbeFailed(this.probe);
		this.context.environment().recheckAddress(this.target);
		boolean resent = !this.probe.hasSentFullPing() && !this.indirect.hasRefusal()
				&& this.probe.sendFullPing() == SendResult.SENT;
		this.hasRetried |= resent;
		sendIndirectRequests(this.routing.indirectProbers(this.target, this.probe.via(), isCrashLikely()));
		if (isDirect() && !resent) {
			this.probe.timeOut();
		}
	}

	private boolean isCrashLikely() {
		return this.probe.reason() == Probe.Reason.LIFELINE_BROKEN || this.indirect.hasRefusal();
	}

	private void sendIndirectRequests(Supplier<@Nullable MemberUri> candidates) {
		ProbeData request = isCrashLikely() ? this.probe.data().with(ProbeData.CRASH_HINT, true) : this.probe.data();
		MemberUri prober;
		while (this.indirect.count() < this.context.options().get().indirectProbes()
				&& (prober = candidates.get()) != null) {
			if (!this.indirect.wasAsked(prober)
					&& this.context.sender().askProber(prober, request) == SendResult.SENT) {
				this.indirect.addProber(prober, this.context.sender().promisesNack(prober),
						this.context.environment().nanoTime());
			}
		}
	}

	/**
	 * Handles a NACK from an indirect prober. This method records the NACK and notifies
	 * the listener. The listener can then suspect the target before the probe times out.
	 * <p>
	 * The listener is not notified if the prober was asked more than a protocol period
	 * ago. This process was then probably paused, and the target's ACK may be waiting in
	 * the receive buffer.
	 * <p>
	 * The notification is postponed while TCP connections to the target may still be
	 * opening, unless a member has found the target's port closed.
	 */
	void onNack(MemberUri prober, boolean wasRefused) {
		this.indirect.recordNack(prober, wasRefused);
		reportNacks();
	}

	private void reportNacks() {
		if (!this.indirect.wereAskedWithin(this.context.options().get().protocolPeriod(),
				this.context.environment().nanoTime())) {
			return;
		}
		Duration wait = this.indirect.hasRefusal() ? Duration.ZERO : remainingConnectionTime();
		if (wait.isZero()) {
			this.listener.onFailureConfirmed(this.probe);
		}
		else {
			this.stepTimer.schedule(wait, this::reportNacks);
		}
	}

	/**
	 * Returns for how long TCP connections to the target may still be opening. A NACK
	 * proves little during that time. A distant target needs several round trips to
	 * answer over a new connection, and an indirect prober sends its NACK sooner than
	 * that.
	 */
	private Duration remainingConnectionTime() {
		return this.probe.connectionDelay().isZero() ? Duration.ZERO
				: Durations.longer(this.probe.connectionDelay()
					.plus(this.context.options().get().ackTimeout())
					.minus(this.probe.elapsed()), Duration.ZERO);
	}

	IndirectProbe indirect() {
		return this.indirect;
	}

	/** Returns whether no indirect prober has been asked yet. */
	boolean isDirect() {
		return this.indirect.count() == 0;
	}

	boolean hasRetried() {
		return this.hasRetried;
	}

	void cancel() {
		this.stepTimer.cancel();
	}

}
