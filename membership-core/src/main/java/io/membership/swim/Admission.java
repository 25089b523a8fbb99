package io.membership.swim;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.membership.DropReason;
import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.ProbeResult;
import io.membership.message.Message;
import io.membership.message.Rumor;
import io.membership.support.Backoff;

/**
 * Decides whether a non-member is added to the member list. A rumor is rejected if a
 * tombstone supersedes it, or if the list has reached {@code maxMembers}. That limit
 * bounds memory, because any accepted sender can invent members. Live seeds and members
 * that the application adds are exempt from the limit.
 * <p>
 * A rejected member that may be alive is pinged:
 * <ul>
 * <li>If the member has a tombstone, the ping reports it as dead, so that it can refute.
 * This quickly merges the sides of a partition that have reaped each other. If the member
 * does not respond, the tombstone is sent to the sender of the rumor.</li>
 * <li>If the list was full, the member is pinged as soon as there is room. Until then
 * this node sends no digest, because its member list cannot match those of other
 * members.</li>
 * </ul>
 */
final class Admission {

	private static final Logger logger = LoggerFactory.getLogger(Admission.class);

	/**
	 * A full table counts as having room again when one in this many slots is free. The
	 * hysteresis prevents flapping when the table stays nearly full.
	 */
	private static final int FREE_PART = 8;

	/**
	 * The maximum number of rejected members that are remembered for each of the two
	 * rejection reasons.
	 */
	static final int MOST_REFUSED = 64;

	/** The number of rejected members that are pinged during one trial period. */
	private static final int QUESTIONS = 4;

	private static final Duration LONGEST_TRIAL = Duration.ofHours(1);

	private final Scheduler scheduler;

	private final EventSink events;

	private final Supplier<MembershipOptions> options;

	private final Clock clock;

	private final MemberTable table;

	private final Abilities abilities;

	private final AddressValidation addresses;

	private final Predicate<MemberUri> isSeed;

	private final Runnable whenAbilitiesChange;

	/**
	 * The members with a tombstone that were reported alive or suspect, and the evidence
	 * of each report.
	 */
	private final Map<MemberUri, Evidence> claims = new HashMap<>(0);

	private final Asker claimAsker;

	/** The live members that were rejected because the table was full, oldest first. */
	private final Set<MemberUri> refused = new LinkedHashSet<>(0);

	private final Asker refusedAsker;

	private long lastRefusedNanos;

	/**
	 * The length of the trial period. A nearly full table counts as having room if no
	 * live member is rejected for this long.
	 */
	private final Backoff trials;

	/** Is scheduled for as long as this node rejects live members. */
	private final Clock.Timer trial;

	private final Clock.Timer review;

	private boolean isFull;

	private boolean payloadLogged;

	/**
	 * Creates the admission control of one node.
	 * @param ping pings a URI and reports the result
	 * @param whenAbilitiesChange called when this node starts or stops sending digests
	 */
	Admission(Scheduler scheduler, EventSink events, Supplier<MembershipOptions> options, Clock clock,
			MemberTable table, Abilities abilities, AddressValidation addresses, Predicate<MemberUri> isSeed,
			BiConsumer<MemberUri, Consumer<ProbeResult>> ping, Runnable whenAbilitiesChange) {
		this.scheduler = scheduler;
		this.events = events;
		this.options = options;
		this.clock = clock;
		this.table = table;
		this.abilities = abilities;
		this.addresses = addresses;
		this.isSeed = isSeed;
		this.whenAbilitiesChange = whenAbilitiesChange;
		Consumer<MemberUri> question = (uri) -> {
			Evidence claim = this.claims.remove(uri);
			ping.accept(uri, (result) -> settle(uri, (claim != null) ? claim.reporter() : null, result));
		};
		this.claimAsker = new Asker(scheduler, options, clock, Asker.Pace.SELDOM, this::isStillBuried, question);
		this.refusedAsker = new Asker(scheduler, options, clock, Asker.Pace.MANY, table::isStranger, question);
		this.trials = new Backoff(scheduler::nanoTime, () -> options.get().antiEntropyPeriod(), () -> LONGEST_TRIAL);
		this.trial = clock.timer();
		this.review = clock.timer();
	}

	/**
	 * Returns whether a rumor may be applied to the table. Evicts a departed member if
	 * the rumor's subject needs the room.
	 */
	boolean admits(Rumor rumor, Evidence evidence) {
		MemberUri uri = rumor.uri();
		if (!this.table.isStranger(uri)) {
			return true;
		}
		if (this.table.gone().refuses(rumor)) {
			if (!rumor.isGone() && (this.claims.size() < MOST_REFUSED || this.claims.containsKey(uri))) {
				this.claims.putIfAbsent(uri, evidence);
				this.claimAsker.ask(uri);
			}
			return false;
		}
		boolean isWanted = evidence.cause() == Cause.REQUESTED || (!rumor.isGone() && this.isSeed.test(uri));
		return isWanted || !this.table.tolerates(rumor) || makeRoomFor(rumor);
	}

	/**
	 * Removes a rumor's payload if it exceeds the memory budget. The payload can still be
	 * accepted when it arrives again. A payload that fits into one of this node's packets
	 * is always accepted.
	 */
	Rumor affordable(Rumor rumor) {
		int largest = this.options.get().maxPacketSize();
		if (rumor.payload() == null || rumor.payload().bytes() <= largest || this.table.hasRoomForPayload(rumor)) {
			return rumor;
		}
		this.events.observer().dropped(DropReason.OVERSIZED);
		if (!this.payloadLogged) {
			this.payloadLogged = true;
			logger.warn("Dropped a payload because the memory for oversized payloads is exhausted: member={} bytes={}"
					+ " maxPacketSize={}. Set membership.max-packet-size to the same value on all members."
					+ " This warning is logged once", rumor.uri(), rumor.payload().bytes(), largest);
		}
		return rumor.withoutPayload();
	}

	// Tombstones

	private boolean isStillBuried(MemberUri uri) {
		this.claims.keySet().removeIf((claimed) -> this.table.gone().tombstoneOf(claimed) == null);
		return this.claims.containsKey(uri);
	}

	private void settle(MemberUri asked, @Nullable MemberUri reporter, ProbeResult result) {
		Rumor last = this.table.gone().tombstoneOf(asked);
		if (last != null && reporter != null && result instanceof ProbeResult.NoResponse) {
			this.addresses.send(reporter, new Message.Leave(this.table.selfUri(), List.of(last.withTimeToLive(1))));
		}
	}

	// Capacity

	/**
	 * Evicts departed members, seeds last, to make room for a live member. An evicted
	 * member gets a tombstone, so that old rumors cannot revive it.
	 */
	private boolean makeRoomFor(Rumor stranger) {
		while (this.table.size() >= this.options.get().maxMembers()) {
			Optional<Rumor> displaced = stranger.isGone() ? Optional.empty()
					: longestGone(this.isSeed.negate()).or(() -> longestGone(this.isSeed));
			if (displaced.isEmpty()) {
				refuse(stranger);
				return false;
			}
			this.table.remove(displaced.get().uri(), Evidence.own(Cause.DISPLACED));
			this.table.gone().bury(displaced.get());
		}
		return true;
	}

	private Optional<Rumor> longestGone(Predicate<MemberUri> condition) {
		Stream<Rumor> gone = this.table.gone().members().map(Gone.Trace::last);
		return gone.filter((last) -> !this.table.isSelf(last.uri()) && condition.test(last.uri())).findFirst();
	}

	private void refuse(Rumor stranger) {
		this.events.observer().dropped(DropReason.TOO_MANY_MEMBERS);
		if (!this.isFull) {
			this.isFull = true;
			logger.atWarn()
				.addKeyValue("membership.uri", stranger.uri()::toString)
				.addKeyValue("membership.status", stranger.status()::displayName)
				.addKeyValue("membership.reason", DropReason.TOO_MANY_MEMBERS::displayName)
				.log("Rejected a member because the member list is full: member={} status={} maxMembers={}. Remove"
						+ " members or increase membership.max-members. This warning is not repeated until"
						+ " an eighth of the list is free", stranger.uri(), stranger.status(),
						this.options.get().maxMembers());
		}
		if (stranger.isGone()) {
			this.table.gone().bury(stranger);
			return;
		}
		this.lastRefusedNanos = this.scheduler.nanoTime();
		if (this.refused.remove(stranger.uri()) || this.refused.size() < MOST_REFUSED) {
			this.refused.add(stranger.uri());
		}
		if (!this.trial.isWaiting()) {
			this.trial.in(this.trials.next().dividedBy(QUESTIONS), this::tryAgain);
			announce();
		}
	}

	/**
	 * Ends the trial if no member was rejected during the whole trial period, because
	 * even a full table then holds all live members. Otherwise pings one rejected member.
	 */
	private void tryAgain() {
		if (this.scheduler.nanoTime() - this.lastRefusedNanos < this.trials.pause().toNanos()) {
			this.trial.in(this.trials.pause().dividedBy(QUESTIONS), this::tryAgain);
			askRefused(1);
		}
		else {
			announce();
		}
	}

	/**
	 * Schedules a capacity check after members or options have changed. The check runs
	 * after the current packet has been processed.
	 */
	void reconsider() {
		if (this.isFull && !this.review.isWaiting()) {
			this.review.in(Duration.ZERO, this::checkCapacity);
		}
	}

	private void checkCapacity() {
		int most = this.options.get().maxMembers();
		int nearlyFull = most - Math.max(most / FREE_PART, 1);
		int living = this.table.size() - this.table.gone().size();
		askRefused(Math.max(most - living, 0));
		if (living <= nearlyFull && this.trial.isWaiting()) {
			this.trials.reset();
			this.trial.cancel();
			announce();
		}
		this.isFull &= this.table.size() > nearlyFull;
	}

	/**
	 * Pings rejected members. Each member that responds is admitted or rejected again.
	 */
	private void askRefused(int count) {
		for (MemberUri uri : this.refused.stream().limit(count).toList()) {
			this.refused.remove(uri);
			this.refusedAsker.ask(uri);
		}
	}

	private void announce() {
		this.abilities.refusesTheLiving(this.trial.isWaiting());
		this.clock.after(Duration.ZERO, this.whenAbilitiesChange);
	}

}
