package io.membership.swim;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import io.membership.DropReason;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.Message.Ability;
import io.membership.message.ProbeData;
import io.membership.support.Latest;

/**
 * Handles the PINGs of other members (SWIM §4.1). It answers PINGs addressed to this
 * node. As an indirect prober, it forwards PINGs and their ACKs, and sends a NACK if the
 * target does not answer.
 * <p>
 * Tarantool forwards any packet to any address, so one forged packet can loop
 * indefinitely. This class forwards only to members, never forwards a packet that claims
 * to come from this node, and rate-limits each sender.
 */
final class Relay {

	/** The maximum number of packets forwarded for one sender in one protocol period. */
	private static final int LIMIT = 64;

	/** The maximum number of senders that the rate limit tracks in one period. */
	private static final int SOURCES = 4096;

	/**
	 * The number of recent probers to remember. It exceeds the number of members that
	 * ping this node between a PING and its retry.
	 */
	private static final int MOST_ASKING = 64;

	/**
	 * The maximum number of pending NACKs. Further PINGs are forwarded without a NACK.
	 */
	private static final int MOST_PROMISES = 1024;

	/**
	 * The delay before this node checks whether the target's port is closed, as a
	 * percentage of the ack timeout. A running member has usually answered by then.
	 */
	private static final int UNTIL_KNOCK = 10;

	/**
	 * The delay before a NACK is sent, as a percentage of the ack timeout. As in
	 * memberlist, it leaves time for the NACK to reach the prober.
	 */
	private static final int UNTIL_NACK = 80;

	/** Identifies a probe by its timestamp, source and target. */
	private static final Comparator<ProbeData> IDENTITY = Comparator.comparingLong(ProbeData::sentAt)
		.thenComparing((data) -> Objects.requireNonNull(data.source()))
		.thenComparing((data) -> Objects.requireNonNull(data.target()));

	private final Scheduler scheduler;

	private final EventSink events;

	private final Supplier<MembershipOptions> options;

	private final Clock clock;

	private final MemberTable table;

	private final Abilities abilities;

	private final Messenger messenger;

	private final Paths paths;

	private final Reconciliation reconciliation;

	private final Probes probes;

	/**
	 * The timestamp of the last PING from each recent prober, used to detect retries.
	 */
	private final Map<MemberUri, Long> asked = new Latest<>(MOST_ASKING);

	/** The forwarded probes whose source gets a NACK unless the target answers. */
	private final Map<ProbeData, Clock.Timer> promises = new TreeMap<>(IDENTITY);

	private final Map<MemberUri, Integer> forwarded = new HashMap<>();

	private long windowNanos;

	Relay(Scheduler scheduler, EventSink events, Supplier<MembershipOptions> options, Clock clock, MemberTable table,
			Abilities abilities, Messenger messenger, Paths paths, Reconciliation reconciliation, Probes probes) {
		this.scheduler = scheduler;
		this.events = events;
		this.options = options;
		this.clock = clock;
		this.table = table;
		this.abilities = abilities;
		this.messenger = messenger;
		this.paths = paths;
		this.reconciliation = reconciliation;
		this.probes = probes;
		this.windowNanos = scheduler.nanoTime();
	}

	void receive(Message.Ping ping) {
		MemberUri sender = ping.sender();
		MemberUri target = ping.data().target();
		if (target == null || sender == null) {
			this.events.observer().dropped(DropReason.INCOMPLETE);
		}
		else if (this.table.isSelf(target)) {
			answer(ping.data(), sender);
		}
		// A broadcast names its sender as the target. Forwarding it back introduces this
		// node to the sender.
		else if (mayPass(sender, target, target.equals(sender))) {
			probeFor(sender, target, ping.data());
		}
	}

	private void probeFor(MemberUri sender, MemberUri target, ProbeData ping) {
		boolean sendsNack = mayPromise(ping, sender);
		if (sendsNack && isCrashLikely(target, ping)) {
			checkForCrash(ping, sender, target);
		}
		else if (this.messenger.forwardPing(target, ping) != SendResult.TOO_LARGE && sendsNack) {
			promise(ping, sender, target);
		}
	}

	private boolean isCrashLikely(MemberUri target, ProbeData ping) {
		return (ping.extra().containsKey(ProbeData.CRASH_HINT) || this.table.notes(target).isSevered())
				&& this.paths.knocksAt(target);
	}

	private boolean mayPromise(ProbeData ping, MemberUri sender) {
		return sender.equals(ping.source()) && this.abilities.can(sender, Ability.NEGATIVE_ACKS)
				&& !this.options.get().ackTimeout().isZero() && this.promises.size() < MOST_PROMISES
				&& !this.promises.containsKey(ping);
	}

	/**
	 * Checks whether the target's port is closed before forwarding the PING. This is
	 * faster than the usual order. It also avoids spending one of the host's rate-limited
	 * ICMP errors on the forwarded PING, whose socket cannot report it.
	 */
	private void checkForCrash(ProbeData ping, MemberUri sender, MemberUri target) {
		Clock.Timer timer = this.clock.deadline();
		this.promises.put(ping, timer);
		if (this.paths.wasJustRefused(target)) {
			nack(sender, ping, true);
			return;
		}
		timer.in(ofAckTimeout(UNTIL_KNOCK), () -> {
			timer.in(ofAckTimeout(UNTIL_NACK - UNTIL_KNOCK), () -> nack(sender, ping, false));
			this.messenger.forwardPing(target, ping);
		});
		this.paths.knock(target, ping, () -> nack(sender, ping, true));
	}

	/**
	 * Answers a full PING. A repeated PING suggests that packets from this node's main
	 * port do not reach the prober, so the ACK is then also sent from a second port.
	 */
	private void answer(ProbeData ping, MemberUri sender) {
		Long digest = this.abilities.learnOfSource(ping);
		if (digest != null && ping.source() != null) {
			this.reconciliation.heard(ping.source(), digest);
		}
		ProbeData answer = this.abilities.answer(ping);
		this.messenger.ack(sender, answer);
		if (sender.equals(ping.source()) && this.paths.knocksAt(sender)
				&& Objects.equals(this.asked.put(sender, ping.sentAt()), ping.sentAt())) {
			this.messenger.repeatAck(sender, answer);
		}
	}

	/**
	 * Answers a short PING. If the digests differ, the ACK also carries the member states
	 * that the prober may be missing.
	 */
	void answer(Message.ShortPing ping) {
		MemberUri source = ping.sender();
		if (source == null) {
			this.events.observer().dropped(DropReason.INCOMPLETE);
			return;
		}
		long digest = this.table.digest();
		this.reconciliation.heard(source, ping.digest());
		this.messenger.send(source, (rumors) -> new Message.ShortAck(this.table.selfUri(), ping.sequence(), digest,
				this.scheduler.nowMicros(), rumors), digest != ping.digest());
	}

	/** Forwards an ACK to the source of its probe, and cancels the pending NACK. */
	void forwardToSource(Message.Ack ack, MemberUri source) {
		if (mayPass(ack.sender(), source, false)) {
			this.messenger.forwardAck(source, ack.data());
		}
		redeem(ack.data());
	}

	private boolean mayPass(@Nullable MemberUri sender, MemberUri to, boolean toStranger) {
		if (this.table.isSelf(sender)) {
			return drop(DropReason.LOOP);
		}
		if (sender == null || (this.table.get(to) == null && !toStranger)) {
			return drop(DropReason.FORWARD_REFUSED);
		}
		return isWithinLimit(sender) || drop(DropReason.FORWARD_LIMITED);
	}

	private boolean drop(DropReason reason) {
		this.events.observer().dropped(reason);
		return false;
	}

	private boolean isWithinLimit(MemberUri source) {
		long now = this.scheduler.nanoTime();
		if (now - this.windowNanos >= this.options.get().protocolPeriod().toNanos()) {
			this.windowNanos = now;
			this.forwarded.clear();
		}
		return (this.forwarded.size() < SOURCES || this.forwarded.containsKey(source))
				&& this.forwarded.merge(source, 1, Integer::sum) <= LIMIT;
	}

	/**
	 * Schedules a NACK, which is sent unless the target answers. The NACK shows the
	 * prober that it can still receive packets (Lifeguard §IV.A). The delay is not scaled
	 * by this node's local health, because a late NACK would worsen the prober's local
	 * health.
	 */
	private void promise(ProbeData ping, MemberUri sender, MemberUri target) {
		Clock.Timer timer = this.clock.deadline();
		timer.in(ofAckTimeout(this.probes.has(Probe.Reason.DOUBT, target) ? 0 : UNTIL_KNOCK), () -> {
			timer.in(ofAckTimeout(UNTIL_NACK - UNTIL_KNOCK), () -> nack(sender, ping, false));
			this.paths.knock(target, ping, () -> nack(sender, ping, true));
		});
		this.promises.put(ping, timer);
	}

	private Duration ofAckTimeout(int percent) {
		return this.options.get().ackTimeout().multipliedBy(percent).dividedBy(100);
	}

	private void nack(MemberUri source, ProbeData ping, boolean refused) {
		if (redeem(ping) && this.abilities.can(source, Ability.NEGATIVE_ACKS)) {
			this.messenger.send(source, (rumors) -> new Message.Nack(this.table.selfUri(), ping, refused, rumors),
					true);
		}
	}

	/** Cancels the pending NACK for a probe, and returns whether there was one. */
	private boolean redeem(ProbeData probe) {
		Clock.Timer timer = (probe.target() != null) ? this.promises.remove(probe) : null;
		if (timer != null) {
			timer.cancel();
		}
		return timer != null;
	}

	/** Discards all pending NACKs, so that a later ICMP error is not reported. */
	void stop() {
		this.promises.clear();
	}

}
