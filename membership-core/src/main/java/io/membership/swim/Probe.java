package io.membership.swim;

import java.time.Duration;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberUri;
import io.membership.MembershipObserver.ProbeOutcome;
import io.membership.ProbeResult;
import io.membership.message.ProbeData;
import io.membership.message.Rumor;

/**
 * One probe in flight. It begins with a direct PING; {@link Probes} may go on to ask
 * helpers; an ACK on whatever path ends it.
 */
final class Probe {

	/** The sequence of a probe whose first PING is in the full form. */
	static final int UNNUMBERED = -1;

	private final MemberUri target;

	private final ProbeData data;

	private final long startedNanos;

	private final @Nullable Consumer<Conclusion> whenDone;

	private final Helpers helpers = new Helpers();

	private Cancellable timeout = () -> {
	};

	private Cancellable end = () -> {
	};

	private int sequence = UNNUMBERED;

	private long incarnation;

	private boolean triedTwice;

	private boolean repeated;

	private boolean shown;

	private boolean blamed;

	private boolean answerExpected;

	private boolean doubted;

	private boolean severed;

	private @Nullable MemberUri watcher;

	private boolean done;

	private Consumer<ProbeOutcome> whenOver = (outcome) -> {
	};

	/**
	 * Creates a probe.
	 * @param whenDone called once with the outcome of a probe that somebody asked for, or
	 * {@code null} if it is the failure detector's
	 */
	Probe(MemberUri target, ProbeData data, long startedNanos, @Nullable Consumer<Conclusion> whenDone) {
		this.target = target;
		this.data = data;
		this.startedNanos = startedNanos;
		this.whenDone = whenDone;
	}

	MemberUri target() {
		return this.target;
	}

	ProbeData data() {
		return this.data;
	}

	/** Returns the number of its short form, or {@link #UNNUMBERED}. */
	int sequence() {
		return this.sequence;
	}

	void setSequence(int sequence) {
		this.sequence = sequence;
	}

	/** Whether the full form is still to be tried after the short one; true only once. */
	boolean takeSecondTry() {
		boolean due = this.sequence != UNNUMBERED && !this.triedTwice;
		this.triedTwice |= due;
		return due;
	}

	/** Notes what was known of the target when the probe began. */
	void concerns(Rumor known) {
		this.incarnation = known.incarnation();
	}

	/** Notes whether the target was taken for one of the living when the probe began. */
	void expectsAnswer(boolean expected) {
		this.answerExpected = expected;
	}

	boolean isAnswerExpected() {
		return this.answerExpected;
	}

	/**
	 * Whether the target told something of itself since the probe began: it lived, or
	 * lives anew, whatever its silence meant.
	 */
	boolean isOvertakenBy(Rumor known) {
		return known.incarnation() > this.incarnation;
	}

	/** Sets what is to be prevented as soon as the probe has ended. */
	void waitsFor(Cancellable newTimeout) {
		this.timeout = newTimeout;
	}

	/** Sets what ends it, unless something else did before. */
	void endsWith(Cancellable newEnd) {
		this.end = newEnd;
	}

	/** Sets what follows when the probe has ended in any way. */
	void whenOver(Consumer<ProbeOutcome> task) {
		this.whenOver = task;
	}

	/** Returns who was asked to probe as well. */
	Helpers helpers() {
		return this.helpers;
	}

	/** Whether somebody is still to be blamed for the silence; true only once. */
	boolean takeBlame() {
		boolean due = !this.blamed;
		this.blamed = true;
		return due;
	}

	boolean isDone() {
		return this.done;
	}

	/**
	 * Whether the application asked for this probe, and helpers are none of its business.
	 */
	boolean isRequested() {
		return this.whenDone != null;
	}

	/** Notes that the PING goes through somebody else. */
	void shown() {
		this.shown = true;
	}

	/** Whether only the target can know what to answer. */
	boolean isSecret() {
		return isDirect() && !this.shown;
	}

	/** Whether nobody but the target was asked yet. */
	boolean isDirect() {
		return this.helpers.count() == 0;
	}

	/**
	 * Returns the time from the PING to its answer, or {@code null} if there was more
	 * than one PING, because nobody knows which one was answered (Karn's algorithm, RFC
	 * 6298 §3).
	 */
	@Nullable Duration roundTrip(long nowNanos) {
		boolean once = isDirect() && !this.triedTwice && !this.repeated;
		return once ? elapsed(nowNanos) : null;
	}

	/** Returns the time since the first PING. */
	Duration elapsed(long nowNanos) {
		return Duration.ofNanos(nowNanos - this.startedNanos);
	}

	/** Notes that the target was sent the PING once more. */
	void repeated() {
		this.repeated = true;
	}

	/** Notes that somebody had a reason to doubt the target. */
	void doubted() {
		this.doubted = true;
	}

	boolean isDoubted() {
		return this.doubted;
	}

	/**
	 * Notes that this node's lifeline to the target broke.
	 * @param otherWatcher who had one as well, if anybody
	 */
	void severed(@Nullable MemberUri otherWatcher) {
		this.severed = true;
		this.watcher = otherWatcher;
	}

	/** Returns who else had a lifeline to the target, if this node's own broke. */
	@Nullable MemberUri otherWatcher() {
		return this.watcher;
	}

	/**
	 * Whether the target's process is gone, as far as anybody can know that: the lifeline
	 * to it broke, and enough witnesses found that nothing listens at its address.
	 */
	boolean isHopeless() {
		return this.severed && this.helpers.refused().size() >= Suspicion.WITNESSES;
	}

	/** Whether somebody found that nothing listens at the target's address. */
	boolean isRefused() {
		return !this.helpers.refused().isEmpty();
	}

	/** Returns what this probe tells of its target, if nobody answers it. */
	Evidence evidence() {
		return Evidence.ofProbe(isRefused() ? Cause.REFUSED : Cause.PROBE_FAILED, this.helpers.count(),
				this.helpers.hearingNothing().size(), this.helpers.silent());
	}

	/** Ends the probe. Later answers mean nothing. */
	Conclusion conclude(boolean answered, SendResult sent, long nowNanos) {
		this.done = true;
		this.timeout.cancel();
		this.end.cancel();
		ProbeOutcome outcome = !answered ? ProbeOutcome.FAILED
				: isDirect() ? ProbeOutcome.DIRECT : ProbeOutcome.INDIRECT;
		Conclusion conclusion = new Conclusion(outcome, elapsed(nowNanos), sent);
		if (this.whenDone != null) {
			this.whenDone.accept(conclusion);
		}
		this.whenOver.accept(outcome);
		return conclusion;
	}

	/**
	 * How a probe ended.
	 *
	 * @param outcome whether and how it was answered
	 * @param elapsed the time from the first PING
	 * @param sent whether the first PING could be sent
	 */
	record Conclusion(ProbeOutcome outcome, Duration elapsed, SendResult sent) {

		/** Returns the same for the application. */
		ProbeResult toResult() {
			if (this.outcome != ProbeOutcome.FAILED) {
				return new ProbeResult.Alive(this.elapsed);
			}
			return (this.sent == SendResult.SENT) ? new ProbeResult.NoResponse()
					: new ProbeResult.NotSent(this.sent.reason());
		}

	}

}
