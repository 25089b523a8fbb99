package io.membership.swim;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

import io.membership.MemberUri;
import io.membership.message.ProbeData;

/**
 * Tracks this node's probes in flight, and matches ACKs to them. An ACK belongs to the
 * probe with the same target and timestamp, regardless of its sender and path. A short
 * ACK belongs to the probe with the same sequence number. While the target's address is
 * not validated, the timestamp and the sequence number are randomized so that they are
 * hard to guess.
 */
final class Probes {

	/** The maximum number of concurrent extra probes for one reason. */
	static final int MOST_AT_ONCE = 16;

	/** The number of distinct sequence numbers. Each is encoded in at most 3 bytes. */
	private static final int NUMBERS = 1 << Short.SIZE;

	private final Scheduler scheduler;

	private final MemberTable table;

	private final Abilities abilities;

	private final AddressValidation addresses;

	private final Probe.Factory factory;

	private final Map<Long, Probe> byTimestamp = new HashMap<>();

	private final Map<Integer, Probe> byNumber = new HashMap<>();

	private long lastTimestamp;

	private int lastNumber = -1;

	Probes(Scheduler scheduler, MemberTable table, Abilities abilities, AddressValidation addresses,
			Probe.Factory factory) {
		this.scheduler = scheduler;
		this.table = table;
		this.abilities = abilities;
		this.addresses = addresses;
		this.factory = factory;
	}

	/**
	 * Creates and registers a probe. The caller must {@linkplain Probe#begin start} it.
	 */
	Probe create(Probe.Reason reason, MemberUri target, Probe.Listener listener) {
		ProbeData data = this.abilities.introduce(stamp(target));
		Probe probe = this.factory.create(reason, data, listener);
		this.byTimestamp.put(data.sentAt(), probe);
		return probe;
	}

	/**
	 * Returns probe data with a timestamp that no probe in flight uses. The timestamp is
	 * positive even if the wall clock is wrong, because recipients accept only positive
	 * values.
	 */
	ProbeData stamp(MemberUri target) {
		long now = Math.max(this.scheduler.nowMicros(), 2L * NUMBERS);
		long timestamp = this.addresses.isValid(target) ? Math.max(now, this.lastTimestamp + 1)
				: now - 1 - this.scheduler.random().nextInt(NUMBERS);
		while (this.byTimestamp.containsKey(timestamp)) {
			timestamp--;
		}
		this.lastTimestamp = Math.max(timestamp, this.lastTimestamp);
		return ProbeData.of(this.table.selfUri(), target, timestamp);
	}

	/** Assigns the probe a sequence number that no other probe in flight uses. */
	int number(Probe probe) {
		if (this.lastNumber < 0) {
			// Start at a random number, so that ACKs for a previous process do not match
			this.lastNumber = this.scheduler.random().nextInt(NUMBERS);
		}
		boolean isValid = this.addresses.isValid(probe.target());
		int sequence = isValid ? this.lastNumber : this.scheduler.random().nextInt(NUMBERS);
		do {
			sequence = (sequence + 1) % NUMBERS;
		}
		while (this.byNumber.putIfAbsent(sequence, probe) != null);
		this.lastNumber = isValid ? sequence : this.lastNumber;
		probe.setNumber(sequence);
		return sequence;
	}

	@Nullable Probe answeredBy(ProbeData data) {
		Probe probe = this.byTimestamp.get(data.sentAt());
		return (probe != null && !probe.isOver() && probe.target().equals(data.target())) ? probe : null;
	}

	@Nullable Probe numbered(long sequence) {
		return (sequence >= 0 && sequence < NUMBERS) ? this.byNumber.get((int) sequence) : null;
	}

	/** Returns the probes that are waiting for an ACK from the target. */
	List<Probe> of(MemberUri target) {
		return all((probe) -> !probe.isOver() && probe.target().equals(target));
	}

	boolean has(Probe.Reason reason, MemberUri target) {
		return of(target).stream().anyMatch((probe) -> probe.reason() == reason);
	}

	int count(Probe.Reason reason) {
		return all((probe) -> probe.reason() == reason).size();
	}

	private List<Probe> all(Predicate<Probe> condition) {
		return this.byTimestamp.values().stream().filter(condition).toList();
	}

	/** Removes a probe, and returns whether it was in flight. */
	boolean remove(Probe probe) {
		this.byNumber.remove(probe.number(), probe);
		return this.byTimestamp.remove(probe.data().sentAt(), probe);
	}

	/**
	 * Closes the answered probes that were still waiting for their target's own state.
	 */
	void closeAnswered(@Nullable MemberUri target) {
		if (!this.byTimestamp.isEmpty()) {
			all((probe) -> probe.isOver() && probe.target().equals(target)).forEach(Probe::close);
		}
	}

	/** Ends all probes without starting a suspicion. */
	void abandon() {
		List.copyOf(this.byTimestamp.values()).forEach(Probe::close);
	}

}
