package io.membership.swim.probe;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

import io.membership.MemberUri;
import io.membership.packet.ProbeData;
import io.membership.swim.gossip.AmplificationLimiter;
import io.membership.swim.state.CapabilityNegotiator;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * Tracks this node's probes in flight, and matches ACKs to them. A full ACK matches the
 * probe with the same target and timestamp, whichever member delivers it. A short
 * (compact) ACK matches the probe with the same sequence number.
 * <p>
 * If the target's address has never answered, the probe gets a randomized timestamp and
 * sequence number. This makes it hard for an attacker to forge the first ACK from that
 * address.
 */
public final class InflightProbes {

	/**
	 * The maximum number of concurrent probes with the same {@link Probe.Reason}. The
	 * limit applies to extra probes, which this node starts in addition to its one probe
	 * per protocol period.
	 */
	static final int MAX_CONCURRENT = 16;

	/** The number of distinct sequence numbers. Each is encoded in at most 3 bytes. */
	private static final int SEQUENCE_RANGE = 1 << Short.SIZE;

	private final Scheduler scheduler;

	private final MemberTable table;

	private final CapabilityNegotiator capabilities;

	private final AmplificationLimiter limiter;

	private final LateAckDetector lateAcks;

	private final Probe.Factory factory;

	private final Map<Long, Probe> byTimestamp = new HashMap<>();

	private final Map<Integer, Probe> bySequence = new HashMap<>();

	private long lastTimestamp;

	private int lastSequence = -1;

	public InflightProbes(Scheduler scheduler, MemberTable table, CapabilityNegotiator capabilities,
			AmplificationLimiter limiter, LateAckDetector lateAcks, Probe.Factory factory) {
		this.scheduler = scheduler;
		this.table = table;
		this.capabilities = capabilities;
		this.limiter = limiter;
		this.lateAcks = lateAcks;
		this.factory = factory;
	}

	/**
	 * Creates and registers a probe. The caller must {@linkplain Probe#start start} it.
	 */
	public Probe create(Probe.Reason reason, MemberUri target, Probe.Listener listener) {
		ProbeData data = this.capabilities.withAnnouncement(newProbeData(target));
		Probe probe = this.factory.create(reason, data, listener);
		this.byTimestamp.put(data.sentAt(), probe);
		return probe;
	}

	/**
	 * Returns probe data with a timestamp that no probe in flight uses. The timestamp is
	 * positive even if the wall clock is wrong, because recipients accept only positive
	 * values.
	 */
	ProbeData newProbeData(MemberUri target) {
		long now = Math.max(this.scheduler.nowMicros(), 2L * SEQUENCE_RANGE);
		long timestamp = this.limiter.isValidated(target) ? Math.max(now, this.lastTimestamp + 1)
				: now - 1 - this.scheduler.random().nextInt(SEQUENCE_RANGE);
		while (this.byTimestamp.containsKey(timestamp)) {
			timestamp--;
		}
		this.lastTimestamp = Math.max(timestamp, this.lastTimestamp);
		return ProbeData.of(this.table.selfUri(), target, timestamp);
	}

	/** Assigns the probe a sequence number that no other probe in flight uses. */
	int assignSequence(Probe probe) {
		if (this.lastSequence < 0) {
			// Start at a random number. After a restart, ACKs for the previous process
			// may still arrive, and they should not match the new probes.
			this.lastSequence = this.scheduler.random().nextInt(SEQUENCE_RANGE);
		}
		boolean isValid = this.limiter.isValidated(probe.target());
		int sequence = isValid ? this.lastSequence : this.scheduler.random().nextInt(SEQUENCE_RANGE);
		do {
			sequence = (sequence + 1) % SEQUENCE_RANGE;
		}
		while (this.bySequence.putIfAbsent(sequence, probe) != null);
		this.lastSequence = isValid ? sequence : this.lastSequence;
		return sequence;
	}

	@Nullable Probe findByData(ProbeData data) {
		Probe probe = this.byTimestamp.get(data.sentAt());
		return (probe != null && !probe.isCompleted() && probe.target().equals(data.target())) ? probe : null;
	}

	@Nullable Probe findBySequence(long sequence) {
		return (sequence >= 0 && sequence < SEQUENCE_RANGE) ? this.bySequence.get((int) sequence) : null;
	}

	/** Returns the probes that are waiting for an ACK from the target. */
	public List<Probe> pendingFor(MemberUri target) {
		return all((probe) -> !probe.isCompleted() && probe.target().equals(target));
	}

	public boolean has(Probe.Reason reason, MemberUri target) {
		return pendingFor(target).stream().anyMatch((probe) -> probe.reason() == reason);
	}

	public int count(Probe.Reason reason) {
		return all((probe) -> probe.reason() == reason).size();
	}

	private List<Probe> all(Predicate<Probe> condition) {
		return this.byTimestamp.values().stream().filter(condition).toList();
	}

	/** Removes a probe, and returns whether it was in flight. */
	boolean remove(Probe probe) {
		if (probe.hasTimedOut()) {
			this.lateAcks.onTimeout(probe);
		}
		this.bySequence.remove(probe.sequence(), probe);
		return this.byTimestamp.remove(probe.data().sentAt(), probe);
	}

	/**
	 * Closes the answered probes of a target. Call this method when the target has sent
	 * its own member state.
	 * <p>
	 * An answered probe can still be open if the application requested it. Such a probe
	 * waits for both the ACK and the target's state.
	 */
	void closeAnswered(@Nullable MemberUri target) {
		if (!this.byTimestamp.isEmpty()) {
			all((probe) -> probe.isCompleted() && probe.target().equals(target)).forEach(Probe::close);
		}
	}

	/** Ends all probes without starting a suspicion. */
	public void cancelAll() {
		List.copyOf(this.byTimestamp.values()).forEach(Probe::close);
	}

}
