package io.membership.swim;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;

import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.message.ProbeData;

/**
 * Handles the ACKs and NACKs that answer this node's probes. An ACK shows that the target
 * is running, and yields its address, round-trip time, clock offset and member list
 * digest.
 */
final class AckHandler {

	/** The number of a short probe can be guessed, so its answer's time must fit too. */
	private static final long TIMELY = TimeUnit.SECONDS.toNanos(2);

	private final Scheduler scheduler;

	private final Transport transport;

	private final AddressResolver resolver;

	private final Clock clock;

	private final LocalHealth health;

	private final MemberTable table;

	private final Abilities abilities;

	private final AddressValidation addresses;

	private final Probes probes;

	private final Paths paths;

	private final Isolation isolation;

	private final Reconciliation reconciliation;

	private long roundTripNanos;

	AckHandler(Scheduler scheduler, Transport transport, AddressResolver resolver, Clock clock, LocalHealth health,
			MemberTable table, Abilities abilities, AddressValidation addresses, Probes probes, Paths paths,
			Isolation isolation, Reconciliation reconciliation) {
		this.scheduler = scheduler;
		this.transport = transport;
		this.resolver = resolver;
		this.clock = clock;
		this.health = health;
		this.table = table;
		this.abilities = abilities;
		this.addresses = addresses;
		this.probes = probes;
		this.paths = paths;
		this.isolation = isolation;
		this.reconciliation = reconciliation;
	}

	/** Returns how long the last direct answer took. */
	long roundTripNanos() {
		return this.roundTripNanos;
	}

	/** Who wished for a probe learns its result after what the target says of itself. */
	void receive(Message.Ack ack) {
		Probe probe = this.probes.answeredBy(ack.data());
		if (probe != null) {
			proveFresh(probe);
			locate(probe, ack.sender());
			answered(probe, ack.data(), this.abilities.learnOfTarget(ack.data()));
			if (probe.reason() != Probe.Reason.WISH || !isCutShort(ack)) {
				probe.close();
			}
		}
		if (!isCutShort(ack)) {
			this.probes.closeAnswered(ack.sender());
		}
	}

	/**
	 * Whether the sender will tell of itself only when this node has answered in turn,
	 * see {@link AddressValidation}.
	 */
	private static boolean isCutShort(Message.Ack ack) {
		return ack.data().extra().containsKey(ProbeData.TARGET_INTRODUCTION)
				&& ack.rumors().stream().noneMatch((rumor) -> rumor.uri().equals(ack.sender()));
	}

	/** The short form is never passed on: who answers is at the target's address. */
	void receive(Message.ShortAck ack) {
		Probe probe = this.probes.numbered(ack.sequence());
		if (probe == null) {
			return;
		}
		locate(probe, ack.sender());
		if (probe.target().equals(ack.sender())) {
			if (isTimely(probe.target(), ack.answeredAt())) {
				proveFresh(probe);
			}
			answered(probe, (ack.answeredAt() > 0) ? probe.data().answered(ack.answeredAt()) : probe.data(),
					ack.digest());
			probe.close();
		}
	}

	void receive(Message.Nack nack) {
		Probe probe = this.probes.answeredBy(nack.data());
		if (probe != null && nack.sender() != null) {
			probe.nack(nack.sender(), nack.refused());
		}
	}

	/**
	 * Learns where members are. As long as no helpers were asked, nobody but the target
	 * got the PING; if somebody else answers, that one is where the target was.
	 */
	private void locate(Probe probe, @Nullable MemberUri sender) {
		if (!this.table.isSelf(sender)) {
			this.isolation.end();
		}
		this.paths.rememberGoBetween(probe.target(), probe.target().equals(sender) ? null : sender);
		if (probe.target().equals(sender)) {
			this.resolver.confirmAddress(probe.target());
			if (probe.isSecret()) {
				this.addresses.trust(probe.target());
			}
		}
		else if (probe.isDirect()) {
			this.resolver.recheckAddress(probe.target());
		}
	}

	/**
	 * Learns that the target lives, how far it is, what it sees, and that this node
	 * hears. No status changes here: a suspect gets its time anew, and is alive again
	 * only by its refutation, a rumor that may have come with the ACK.
	 */
	private void answered(Probe probe, ProbeData answer, @Nullable Long digest) {
		MemberUri target = probe.target();
		Duration elapsed = probe.elapsed();
		if (probe.isDirect() && !probe.isSingle()) {
			this.table.learn(target, (contact) -> contact.answeredWithin(elapsed));
		}
		if (probe.isSingle() && !this.table.isSelf(target)) {
			this.paths.recordRoundTrip(elapsed);
		}
		this.table.noteSignOfLife(target, answer.clockDelta(this.scheduler.nowMicros(), elapsed),
				probe.isSingle() ? elapsed : null);
		if (probe.reason().accuses() && !this.table.isSelf(target)) {
			this.health.better();
		}
		if (digest != null) {
			this.reconciliation.compareViewsIfDifferent(target, digest);
		}
		probe.answered();
	}

	/** What the sender says after its answer is no recording of former times. */
	private void proveFresh(Probe probe) {
		if (probe.isDirect()) {
			this.roundTripNanos = probe.elapsed().toNanos();
		}
		this.transport.format().markSenderFresh(this.clock.nanoTime());
	}

	private boolean isTimely(MemberUri member, long micros) {
		double ahead = 1000.0 * (micros - this.scheduler.nowMicros());
		if (Math.abs(ahead) <= TIMELY) {
			return true;
		}
		Duration known = this.table.contact(member).clockDelta();
		return known != null && Math.abs(ahead - (double) known.toNanos()) <= TIMELY;
	}

}
