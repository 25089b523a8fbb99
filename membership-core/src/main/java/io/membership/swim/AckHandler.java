package io.membership.swim;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;

import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.message.ProbeData;

/**
 * Handles the ACKs and NACKs that answer this node's probes. An ACK shows that the target
 * is running. It also provides the target's address, round-trip time, clock offset and
 * member list digest.
 */
final class AckHandler {

	/**
	 * The maximum error of a short ACK's timestamp. The sequence number of a short probe
	 * can be guessed, so the ACK proves freshness only if its timestamp is plausible too.
	 */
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

	/** Returns the round-trip time of the most recent direct ACK. */
	long roundTripNanos() {
		return this.roundTripNanos;
	}

	/**
	 * Handles a full ACK. A probe that the application requested stays open until the
	 * target has sent its own state, so that the caller finds the target in the member
	 * list.
	 */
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
	 * Returns whether the ACK omits its sender's own state. The sender withholds that
	 * state until it has validated this node's address, see {@link AddressValidation}.
	 */
	private static boolean isCutShort(Message.Ack ack) {
		return ack.data().extra().containsKey(ProbeData.TARGET_INTRODUCTION)
				&& ack.rumors().stream().noneMatch((rumor) -> rumor.uri().equals(ack.sender()));
	}

	/**
	 * Handles a short ACK. Short ACKs are never forwarded, so the sender is the process
	 * that listens at the target's address.
	 */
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
	 * Updates the target's address and route from the sender of an ACK. Until indirect
	 * probers are asked, only the target's address has received the PING. An ACK from a
	 * different member then means that the target has moved.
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
	 * Records a successful probe: updates the target's measurements, improves the local
	 * health and compares digests. The target's status does not change here. A suspect's
	 * timeout restarts, but only its refutation makes it alive again.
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

	/**
	 * Records for the replay protection that the sender's later packets are not replays.
	 */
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
