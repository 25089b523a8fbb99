package io.membership.swim;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.message.ProbeData;
import io.membership.message.Rumor;

/**
 * This node's probes in flight. An ACK belongs to the probe with the same target and time
 * stamp, whoever sent it and on whatever path it came; no two probes share a time stamp.
 * One in the short form belongs to the probe of its sender with the same number. Where
 * the answer proves an address, both are hard to guess.
 */
final class InFlight extends Part {

	/** No number takes more than 3 bytes. */
	private static final int SEQUENCES = 1 << Short.SIZE;

	private final Map<Long, Probe> byTimestamp = new HashMap<>();

	/** Those whose first PING is in the short form. */
	private final Map<Integer, Probe> bySequence = new HashMap<>();

	private long lastTimestamp;

	private int lastSequence = Probe.UNNUMBERED;

	InFlight(Context context) {
		super(context);
	}

	/** Begins a probe; its caller sends the PINGs. */
	Probe begin(MemberUri source, MemberUri target, @Nullable Consumer<Probe.Conclusion> whenDone) {
		Probe probe = new Probe(target, this.abilities.introduce(stamp(source, target)), this.environment.nanoTime(),
				whenDone);
		probe.expectsAnswer(isLiving(this.table.get(target)));
		this.byTimestamp.put(probe.data().sentAt(), probe);
		return probe;
	}

	private static boolean isLiving(@Nullable Rumor known) {
		return known != null && known.status().compareTo(MemberStatus.DEAD) < 0;
	}

	/** Returns the data of a PING whose answer nobody waits for. */
	ProbeData stamp(MemberUri source, MemberUri target) {
		if (!this.table.addresses().isValid(target)) {
			long stamp = this.environment.nowMicros() - 1 - this.environment.random().nextInt(SEQUENCES);
			while (this.byTimestamp.containsKey(stamp)) {
				stamp--;
			}
			this.lastTimestamp = Math.max(stamp, this.lastTimestamp);
			return ProbeData.of(source, target, stamp);
		}
		this.lastTimestamp = Math.max(this.environment.nowMicros(), this.lastTimestamp + 1);
		return ProbeData.of(source, target, this.lastTimestamp);
	}

	/** Returns the probe that an ACK answers. */
	@Nullable Probe answeredBy(ProbeData data) {
		Probe probe = this.byTimestamp.get(data.sentAt());
		return (probe != null && probe.target().equals(data.target())) ? probe : null;
	}

	/** Gives a probe a number that no other in flight has. */
	int number(Probe probe) {
		if (this.lastSequence == Probe.UNNUMBERED) {
			// An answer to this node's former life should not fit
			this.lastSequence = this.environment.random().nextInt(SEQUENCES);
		}
		boolean isValid = this.table.addresses().isValid(probe.target());
		int sequence = isValid ? this.lastSequence : this.environment.random().nextInt(SEQUENCES);
		do {
			sequence = (sequence + 1) % SEQUENCES;
		}
		while (this.bySequence.containsKey(sequence));
		this.lastSequence = isValid ? sequence : this.lastSequence;
		probe.setSequence(sequence);
		this.bySequence.put(sequence, probe);
		return sequence;
	}

	/** Returns the probe with a number, which an answer in the short form repeats. */
	@Nullable Probe numbered(long sequence) {
		return (sequence >= 0 && sequence < SEQUENCES) ? this.bySequence.get((int) sequence) : null;
	}

	/** Returns the probes of one member. */
	List<Probe> of(MemberUri target) {
		return this.byTimestamp.values().stream().filter((probe) -> probe.target().equals(target)).toList();
	}

	/**
	 * Ends a probe that is in flight; otherwise does nothing. That the dead are silent,
	 * and seeds that do not run, is no failure that anybody should count.
	 */
	void conclude(Probe probe, boolean answered, SendResult sent) {
		if (!probe.isDone()) {
			this.byTimestamp.remove(probe.data().sentAt());
			this.bySequence.remove(probe.sequence());
			Probe.Conclusion conclusion = probe.conclude(answered, sent, this.environment.nanoTime());
			if (answered || probe.isAnswerExpected()) {
				this.environment.observer().probed(conclusion.outcome(), conclusion.elapsed());
			}
		}
	}

	/** Ends all probes: nobody will answer any more. */
	void abandon() {
		List.copyOf(this.byTimestamp.values()).forEach((probe) -> conclude(probe, false, SendResult.SENT));
	}

}
