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
 * What a node does for the probes of others (SWIM §4.1): it answers those that are for
 * it, passes on what is for somebody else, and says when it hears nothing either.
 * <p>
 * The reference passes on anything from anyone to anyone, so that one forged datagram can
 * circle for ever; here it is done only for members, never for what claims to come from
 * this node itself, and for each source at a bounded rate.
 */
final class Relay {

	/** How much one source may have passed on in one protocol period. */
	private static final int LIMIT = 64;

	/** How many sources are told apart in one period. */
	private static final int SOURCES = 4096;

	/** More than ask in the time in which somebody asks again. */
	private static final int MOST_ASKING = 64;

	/** More probes at a time are passed on without a promise. */
	private static final int MOST_PROMISES = 1024;

	/** After which percentage of the ack timeout the living have usually answered. */
	private static final int UNTIL_KNOCK = 10;

	/** After which percentage of it a NACK is still of use (memberlist). */
	private static final int UNTIL_NACK = 80;

	/** Tells one probe of one member from all others. */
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

	/** When those who asked last sent their PINGs, by their own clocks. */
	private final Map<MemberUri, Long> asked = new Latest<>(MOST_ASKING);

	/** Probes that were passed on, whose sources hear of silence, too. */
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
		// The target of a broadcast is its sender, who learns of this node in this way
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
	 * Knocks first and forwards the PING second. That is faster than the usual order, and
	 * does not spend one of the host's few refusals on a PING that cannot report it.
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

	/** Who asks the same twice may not hear the first port, and is answered from both. */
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

	/** Answers with what the source needs to know if the views differ. */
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

	/** Passes an answer on to the source of its probe. */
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
	 * A prober that understands it is told when the target does not answer this node
	 * either, and knows by that that its own ears are good (Lifeguard §IV.A). The time
	 * does not follow this node's health: a late word would tell the other that it hears
	 * badly.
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

	/** Ends a promise, and returns whether there was one. */
	private boolean redeem(ProbeData probe) {
		Clock.Timer timer = (probe.target() != null) ? this.promises.remove(probe) : null;
		if (timer != null) {
			timer.cancel();
		}
		return timer != null;
	}

	/** A refusal that comes later is told to nobody. */
	void stop() {
		this.promises.clear();
	}

}
