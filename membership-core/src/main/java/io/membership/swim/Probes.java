package io.membership.swim;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

import io.membership.MemberUri;
import io.membership.message.ProbeData;

/**
 * Tracks this node's probes in flight, and matches answers to them. An ACK belongs to the
 * probe with the same target and timestamp, regardless of its sender and path. A short
 * ACK belongs to the probe with the same sequence number. If the answer is to validate an
 * address, the timestamp and the number are hard to guess.
 */
final class Probes {

	/** How many probes out of turn one reason may have at a time. */
	static final int MOST_AT_ONCE = 16;

	/** No number takes more than 3 bytes. */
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

	/** Returns a probe that is about to {@linkplain Probe#begin begin}. */
	Probe create(Probe.Reason reason, MemberUri target, Probe.Listener listener) {
		ProbeData data = this.abilities.introduce(stamp(target));
		Probe probe = this.factory.create(reason, data, listener);
		this.byTimestamp.put(data.sentAt(), probe);
		return probe;
	}

	/** Only a positive stamp is read, whatever year this node's clock shows. */
	ProbeData stamp(MemberUri target) {
		long now = Math.max(this.scheduler.nowMicros(), 2L * NUMBERS);
		long stamp = this.addresses.isValid(target) ? Math.max(now, this.lastTimestamp + 1)
				: now - 1 - this.scheduler.random().nextInt(NUMBERS);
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
			this.lastNumber = this.scheduler.random().nextInt(NUMBERS);
		}
		boolean isValid = this.addresses.isValid(probe.target());
		int number = isValid ? this.lastNumber : this.scheduler.random().nextInt(NUMBERS);
		do {
			number = (number + 1) % NUMBERS;
		}
		while (this.byNumber.putIfAbsent(number, probe) != null);
		this.lastNumber = isValid ? number : this.lastNumber;
		probe.setNumber(number);
		return number;
	}

	@Nullable Probe answeredBy(ProbeData data) {
		Probe probe = this.byTimestamp.get(data.sentAt());
		return (probe != null && !probe.isOver() && probe.target().equals(data.target())) ? probe : null;
	}

	@Nullable Probe numbered(long number) {
		return (number >= 0 && number < NUMBERS) ? this.byNumber.get((int) number) : null;
	}

	/** Returns those that wait for an answer of a member. */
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

	/** Returns whether the probe was in flight. */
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

	/** Ends all probes: nobody will answer any more. */
	void abandon() {
		List.copyOf(this.byTimestamp.values()).forEach(Probe::close);
	}

}
