package io.membership.swim;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.membership.DropReason;
import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.message.Payload;
import io.membership.message.Room;
import io.membership.message.Rumor;
import io.membership.message.Supplement;
import io.membership.support.Backoff;

/**
 * What this node says of itself, and what others wrongly say of it (SWIM §4.2). Nobody
 * believes two things of one incarnation, so whatever is to be changed or put right takes
 * a new one.
 * <p>
 * With {@link MembershipExtension#IDENTITY} incarnations follow the wall clock: a new
 * process begins above its predecessor, and need not be told that it was there before.
 * <p>
 * The {@link DuplicateUriDetector} limits how often this node outbids another process
 * with the same URI. Corrections of a misquoted payload have a backoff too, because they
 * might never end.
 */
final class Self {

	/**
	 * No clock and no refutations lead so far: in seconds, it is 34,000 years. Whoever
	 * followed a forged rumor to the highest incarnation could never refute again.
	 */
	private static final long FARTHEST_LEAP = 1L << 40;

	private static final Logger logger = LoggerFactory.getLogger(Rumors.class);

	private final Scheduler scheduler;

	private final Transport transport;

	private final EventSink events;

	private final Supplier<MembershipOptions> options;

	private final LocalHealth health;

	private final MemberTable table;

	private final Abilities abilities;

	private final Dissemination dissemination;

	private final DuplicateUriDetector duplicates;

	private final Backoff corrections;

	private boolean defenselessLogged;

	Self(Scheduler scheduler, Transport transport, EventSink events, Supplier<MembershipOptions> options,
			LocalHealth health, MemberTable table, Abilities abilities, Dissemination dissemination,
			DuplicateUriDetector duplicates) {
		this.scheduler = scheduler;
		this.transport = transport;
		this.events = events;
		this.options = options;
		this.health = health;
		this.table = table;
		this.abilities = abilities;
		this.dissemination = dissemination;
		this.duplicates = duplicates;
		this.corrections = new Backoff(scheduler::nanoTime, () -> options.get().protocolPeriod(),
				() -> Duration.ofMinutes(10));
	}

	// What it says

	/**
	 * Appears in the mesh, for the first time or under another URI. The first incarnation
	 * of the reference has no payload, and whoever added this node by its URI believes to
	 * know that one.
	 * @param atLeast the lowest incarnation that others believe, as far as is known
	 */
	void appear(long atLeast, Payload payload) {
		long lowest = (this.table.isReference() && !payload.toMap().isEmpty()) ? 2 : 1;
		long seconds = this.abilities.usesBootIds() ? TimeUnit.MICROSECONDS.toSeconds(this.scheduler.nowMicros()) : 0;
		say(MemberStatus.ALIVE, Math.max(Math.max(atLeast, lowest), seconds), payload, Evidence.own(Cause.STARTED));
	}

	Payload payload() {
		Payload payload = this.table.self().payload();
		return (payload != null) ? payload : this.transport.format().emptyPayload();
	}

	void set(Map<String, ? extends @Nullable Object> changes) {
		Rumor self = this.table.self();
		Payload before = payload();
		Payload after = before.with(changes);
		if (after != before) {
			checkFits(after);
			if (self.incarnation() == Rumor.MAX_INCARNATION) {
				throw new IllegalStateException(
						"This node has the highest incarnation, so nobody would believe that its payload changed");
			}
			say(self.status(), self.incarnation() + 1, after, Evidence.own(Cause.REQUESTED));
		}
	}

	/** Tells the others when this node understands more, or less, than it did. */
	void refresh() {
		Rumor self = this.table.self();
		if (!self.says(this.abilities.ownSupplement()) && self.incarnation() < Rumor.MAX_INCARNATION) {
			say(self.status(), self.incarnation() + 1, self.payload(), Evidence.own(Cause.REQUESTED));
		}
	}

	private void say(MemberStatus status, long incarnation, @Nullable Payload payload, Evidence evidence) {
		int members = this.table.size();
		double timeToLive = (evidence.cause() == Cause.REFUTED) ? members : Dissemination.initialTimeToLive(members);
		if (members == 0 && incarnation == 1 && this.table.isReference()) {
			// The reference takes the logarithm of no members
			timeToLive = Double.NEGATIVE_INFINITY;
		}
		Rumor rumor = new Rumor(this.table.selfUri(), status, Math.min(incarnation, Rumor.MAX_INCARNATION), payload,
				timeToLive, this.abilities.ownSupplement());
		if (this.table.adopt(rumor, evidence)) {
			this.dissemination.add(rumor);
		}
	}

	void checkFits(Payload payload) {
		Room.checkPayload(payload, this.table.selfUri(), this.transport.format(), this.options.get());
	}

	// What others say

	/** Refutes a rumor about this node if it is wrong. Its payload is never taken. */
	void hear(Rumor rumor, Evidence evidence) {
		Rumor self = this.table.self();
		if (!isWrong(rumor, self)) {
			return;
		}
		if (rumor.incarnation() >= Rumor.MAX_INCARNATION) {
			logDefenseless(rumor, evidence);
			return;
		}
		if (!rumor.isAlive()) {
			this.health.worse();
		}
		else if (!this.duplicates.mayTop(rumor, evidence.reporter())) {
			return;
		}
		// Maybe its memory was restored, and others drop what it says as repeated
		this.transport.format().renew();
		say(MemberStatus.ALIVE, rumor.incarnation() + 1, self.payload(),
				Evidence.reported(Cause.REFUTED, evidence.reporter())
					.accusedBy(rumor.supplement().accusers(), rumor.supplement().refused()));
	}

	/**
	 * An incarnation that this node never had is wrong, and so is the present one if it
	 * is not alive, of another process, or with another payload: that of a predecessor,
	 * or none, from one who added this node by its URI.
	 */
	private boolean isWrong(Rumor rumor, Rumor self) {
		if (rumor.incarnation() != self.incarnation()) {
			return rumor.incarnation() > self.incarnation();
		}
		boolean isMisquoted = !this.table.isReference() && self.isAlive() && rumor.payload() != null
				&& Payload.hashOf(rumor.payload()) != Payload.hashOf(self.payload());
		return !rumor.isAlive() || this.duplicates.isOfAnotherProcess(rumor)
				|| (isMisquoted && this.corrections.isDue());
	}

	/** Once, because from now on every datagram may repeat the rumor. */
	private void logDefenseless(Rumor rumor, Evidence evidence) {
		if (!this.defenselessLogged) {
			this.defenselessLogged = true;
			logger.error(
					"A rumor from {} says that this node is {} with the highest incarnation, which cannot be refuted",
					evidence.reporter(), rumor.status());
		}
	}

	/**
	 * Drops a rumor that is too far ahead of what is known, if it is about somebody who
	 * drops such rumors about itself: this node, and whoever tells which process it is.
	 * Anybody else may have followed, and is there now.
	 */
	boolean refuses(Rumor rumor) {
		Rumor known = (rumor.incarnation() > FARTHEST_LEAP && this.abilities.usesBootIds())
				? this.table.get(rumor.uri()) : null;
		boolean isRefused = known != null && rumor.incarnation() - known.incarnation() > FARTHEST_LEAP
				&& (this.table.isSelf(rumor.uri()) || known.bootId() != Supplement.UNKNOWN);
		if (isRefused) {
			this.events.observer().dropped(DropReason.IMPLAUSIBLE);
		}
		return isRefused;
	}

}
