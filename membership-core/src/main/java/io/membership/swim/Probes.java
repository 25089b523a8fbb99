package io.membership.swim;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.message.ProbeData;

/**
 * This node's probes in flight, and all that is learned from an answer. An ACK belongs to
 * the probe with the same target and time stamp, whoever sent it and on whatever path it
 * came; one in the short form to the probe with the same number. Where the answer proves
 * an address, both are hard to guess.
 */
final class Probes extends Part {

	/** How many probes out of turn one reason may have at a time. */
	static final int MOST_AT_ONCE = 16;

	/** No number takes more than 3 bytes. */
	private static final int NUMBERS = 1 << Short.SIZE;

	/** The number of a short probe can be guessed, so its answer's time must fit too. */
	private static final long TIMELY = TimeUnit.SECONDS.toNanos(2);

	private final Context context;

	final Messenger messenger;

	final Paths paths;

	private final Isolation isolation;

	final Reconciliation reconciliation;

	private final Map<Long, Probe> byTimestamp = new HashMap<>();

	private final Map<Integer, Probe> byNumber = new HashMap<>();

	/** How long the last direct answer took. */
	long roundTripNanos;

	private long lastTimestamp;

	private int lastNumber = -1;

	Probes(Context context, Messenger messenger, Paths paths, Isolation isolation, Reconciliation reconciliation) {
		super(context);
		this.messenger = messenger;
		this.paths = paths;
		this.isolation = isolation;
		this.reconciliation = reconciliation;
		this.context = context;
	}

	/** Returns a probe that is about to {@linkplain Probe#begin begin}. */
	Probe create(Probe.Reason reason, MemberUri target, Probe.Listener listener) {
		ProbeData data = this.abilities.introduce(stamp(target));
		Probe probe = new Probe(this.context, this, reason, data, listener);
		this.byTimestamp.put(data.sentAt(), probe);
		return probe;
	}

	/**
	 * Pings, in its own name and with itself as the target, whoever listens on a port.
	 * @return to how many networks that went
	 */
	int broadcast(int port) {
		int networks = 0;
		for (MemberUri address : this.environment.broadcastAddresses(port)) {
			this.addresses.trust(address);
			if (this.messenger.ping(address, stamp(this.table.selfUri())) == SendResult.SENT) {
				networks++;
			}
		}
		return networks;
	}

	// Answers

	/** Who wished for a probe learns its result after what the target says of itself. */
	void receive(Message.Ack ack) {
		Probe probe = answeredBy(ack.data());
		if (probe != null) {
			proveFresh(probe);
			locate(probe, ack.sender());
			answered(probe, ack.data(), this.abilities.learnOfTarget(ack.data()));
			if (probe.reason != Probe.Reason.WISH || !isCutShort(ack)) {
				probe.close();
			}
		}
		if (!this.byTimestamp.isEmpty() && !isCutShort(ack)) {
			all((held) -> held.isOver() && held.target.equals(ack.sender())).forEach(Probe::close);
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
		Probe probe = numbered(ack.sequence());
		if (probe == null) {
			return;
		}
		locate(probe, ack.sender());
		if (probe.target.equals(ack.sender())) {
			if (isTimely(probe.target, ack.answeredAt())) {
				proveFresh(probe);
			}
			answered(probe, (ack.answeredAt() > 0) ? probe.data.answered(ack.answeredAt()) : probe.data, ack.digest());
			probe.close();
		}
	}

	void receive(Message.Nack nack) {
		Probe probe = answeredBy(nack.data());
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
		this.paths.rememberGoBetween(probe.target, probe.target.equals(sender) ? null : sender);
		if (probe.target.equals(sender)) {
			this.environment.confirmAddress(probe.target);
			if (probe.isSecret()) {
				this.addresses.trust(probe.target);
			}
		}
		else if (probe.isDirect()) {
			this.environment.recheckAddress(probe.target);
		}
	}

	/**
	 * Learns that the target lives, how far it is, what it sees, and that this node
	 * hears. No status changes here: a suspect gets its time anew, and is alive again
	 * only by its refutation, a rumor that may have come with the ACK.
	 */
	private void answered(Probe probe, ProbeData answer, @Nullable Long digest) {
		MemberUri target = probe.target;
		Duration elapsed = probe.elapsed();
		if (probe.isDirect() && !probe.isSingle()) {
			this.table.learn(target, (contact) -> contact.answeredWithin(elapsed));
		}
		if (probe.isSingle() && !this.table.isSelf(target)) {
			this.paths.recordRoundTrip(elapsed);
		}
		this.table.noteSignOfLife(target, answer.clockDelta(this.environment.nowMicros(), elapsed),
				probe.isSingle() ? elapsed : null);
		if (probe.reason.accuses && !this.table.isSelf(target)) {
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
		this.environment.format().markSenderFresh(this.clock.nanoTime());
	}

	private boolean isTimely(MemberUri member, long micros) {
		double ahead = 1000.0 * (micros - this.environment.nowMicros());
		if (Math.abs(ahead) <= TIMELY) {
			return true;
		}
		Duration known = this.table.contact(member).clockDelta();
		return known != null && Math.abs(ahead - (double) known.toNanos()) <= TIMELY;
	}

	// Which is which

	/** Only a positive stamp is read, whatever year this node's clock shows. */
	private ProbeData stamp(MemberUri target) {
		long now = Math.max(this.environment.nowMicros(), 2L * NUMBERS);
		long stamp = this.addresses.isValid(target) ? Math.max(now, this.lastTimestamp + 1)
				: now - 1 - this.environment.random().nextInt(NUMBERS);
		while (this.byTimestamp.containsKey(stamp)) {
			stamp--;
		}
		this.lastTimestamp = Math.max(stamp, this.lastTimestamp);
		return ProbeData.of(this.table.selfUri(), target, stamp);
	}

	/** Gives a probe a number that no other in flight has. */
	int number(Probe probe) {
		if (this.lastNumber < 0) {
			// An answer to this node's former life should not fit
			this.lastNumber = this.environment.random().nextInt(NUMBERS);
		}
		boolean isValid = this.addresses.isValid(probe.target);
		int number = isValid ? this.lastNumber : this.environment.random().nextInt(NUMBERS);
		do {
			number = (number + 1) % NUMBERS;
		}
		while (this.byNumber.putIfAbsent(number, probe) != null);
		this.lastNumber = isValid ? number : this.lastNumber;
		probe.number = number;
		return number;
	}

	@Nullable Probe answeredBy(ProbeData data) {
		Probe probe = this.byTimestamp.get(data.sentAt());
		return (probe != null && !probe.isOver() && probe.target.equals(data.target())) ? probe : null;
	}

	@Nullable Probe numbered(long number) {
		return (number >= 0 && number < NUMBERS) ? this.byNumber.get((int) number) : null;
	}

	/** Returns those that wait for an answer of a member. */
	List<Probe> of(MemberUri target) {
		return all((probe) -> !probe.isOver() && probe.target.equals(target));
	}

	boolean has(Probe.Reason reason, MemberUri target) {
		return of(target).stream().anyMatch((probe) -> probe.reason == reason);
	}

	int count(Probe.Reason reason) {
		return all((probe) -> probe.reason == reason).size();
	}

	private List<Probe> all(Predicate<Probe> condition) {
		return this.byTimestamp.values().stream().filter(condition).toList();
	}

	/** Returns whether the probe was in flight. */
	boolean remove(Probe probe) {
		this.byNumber.remove(probe.number, probe);
		return this.byTimestamp.remove(probe.data.sentAt(), probe);
	}

	/** Ends all probes: nobody will answer any more. */
	void abandon() {
		List.copyOf(this.byTimestamp.values()).forEach(Probe::close);
	}

}
