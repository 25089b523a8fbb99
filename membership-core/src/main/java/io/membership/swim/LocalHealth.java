package io.membership.swim;

import java.time.Duration;
import java.util.function.Supplier;

import io.membership.MemberStatus;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.message.Rumor;

/**
 * How far this node can trust its own ears (Lifeguard §IV.A, local health multiplier).
 * Who hears nothing from many is probably slow itself; it then probes, greets and
 * compares views less often, and waits longer. Always well without the extension.
 */
final class LocalHealth {

	/** The largest score, as in memberlist. */
	static final int WORST = 8;

	private final Scheduler scheduler;

	private final EventSink events;

	private final Supplier<MembershipOptions> options;

	private int score;

	private long heardNanos;

	LocalHealth(Scheduler scheduler, EventSink events, Supplier<MembershipOptions> options) {
		this.scheduler = scheduler;
		this.events = events;
		this.options = options;
		this.heardNanos = scheduler.nanoTime();
	}

	/** Something came from another host, if only that nobody listens there. */
	void heard() {
		this.heardNanos = this.scheduler.nanoTime();
	}

	/** This node could hear nobody for a while, because it stood still. */
	void stoodStill(Duration pause) {
		this.heardNanos = Math.min(this.heardNanos + pause.toNanos(), this.scheduler.nanoTime());
	}

	/**
	 * Whether this node may tell others what it believes. Who hears nobody, for longer
	 * than a probe takes, takes one after the other for dead, and all would have to
	 * refute that, so it waits until it hears again. Where others are really gone, that
	 * is soon.
	 */
	boolean mayTell(Rumor belief) {
		boolean accuses = belief.status() == MemberStatus.SUSPECT || belief.status() == MemberStatus.DEAD;
		return !accuses || !this.options.get().uses(MembershipExtension.LOCAL_HEALTH)
				|| this.scheduler.nanoTime() - this.heardNanos <= 2 * this.options.get().protocolPeriod().toNanos();
	}

	/** Somebody answered in time. */
	void better() {
		change(-1);
	}

	/** Somebody did not, or others were wrong about this node, or it stood still. */
	void worse() {
		change(1);
	}

	/** Adds to the score: one for each sign of life that should have come. */
	void change(int missing) {
		int newScore = Math.max(0, Math.min(this.score + missing, WORST));
		int before = multiplier();
		this.score = this.options.get().uses(MembershipExtension.LOCAL_HEALTH) ? newScore : 0;
		if (multiplier() != before) {
			this.events.observer().healthChanged(multiplier());
		}
	}

	/** Returns by how much to stretch periods and timeouts. */
	int multiplier() {
		return this.options.get().uses(MembershipExtension.LOCAL_HEALTH) ? this.score + 1 : 1;
	}

	Duration stretch(Duration duration) {
		int multiplier = multiplier();
		return (multiplier == 1) ? duration : Duration.ofNanos(Math.multiplyExact(duration.toNanos(), multiplier));
	}

}
