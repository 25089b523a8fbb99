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
 * Whether a stranger becomes a member: not against its tombstone, and not beyond the
 * option {@code maxMembers}, because anybody who is believed can make up members. Living
 * seeds and whom the application adds are its own choice, and always have room.
 * <p>
 * Whoever is refused and may live is asked. One with a tombstone then hears that it is
 * taken for dead, and refutes, so the halves of a mesh that forgot each other need not
 * meet member by member; if it is silent, whoever spoke of it hears of that. One for whom
 * there was no room is asked as soon as there is some. Until then this view differs from
 * others for good, and is not compared with them.
 */
final class Admission {

	private static final Logger logger = LoggerFactory.getLogger(Admission.class);

	/**
	 * Which part of the room must be free before a full table counts as one with room, so
	 * that a table that is always nearly full does not change its mind all the time.
	 */
	private static final int FREE_PART = 8;

	/** How many of the refused are remembered, of either kind. */
	static final int MOST_REFUSED = 64;

	/** How often one of them is asked while a table is to show whether it has room. */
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

	/** Those with a tombstone who are said to live, and by whom. */
	private final Map<MemberUri, Evidence> claims = new HashMap<>(0);

	private final Asker claimAsker;

	/** Living strangers for whom there was no room, the last refused last. */
	private final Set<MemberUri> refused = new LinkedHashSet<>(0);

	private final Asker refusedAsker;

	private long lastRefusedNanos;

	/** For how long nobody must be refused before a nearly full table has room. */
	private final Backoff trials;

	/** Waits for as long as this node refuses the living. */
	private final Clock.Timer trial;

	private final Clock.Timer review;

	private boolean isFull;

	private boolean payloadLogged;

	/**
	 * Creates the admission of one node.
	 * @param ping pings one URI and tells the result
	 * @param whenAbilitiesChange called when this node begins or ceases to compare views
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

	/** Whether the table may hear a rumor; if it has to, makes room for its subject. */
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
	 * Returns a rumor without its payload if there is no room for that; it is news
	 * whenever it comes again. Each member may have one that fits a datagram of this
	 * node.
	 */
	Rumor affordable(Rumor rumor) {
		int largest = this.options.get().maxPacketSize();
		if (rumor.payload() == null || rumor.payload().bytes() <= largest || this.table.hasRoomForPayload(rumor)) {
			return rumor;
		}
		this.events.observer().dropped(DropReason.OVERSIZED);
		if (!this.payloadLogged) {
			this.payloadLogged = true;
			logger.warn(
					"member={} payload of {} bytes refused: there is no more room for those above maxPacketSize={}"
							+ " (logged once; give all members the same size)",
					rumor.uri(), rumor.payload().bytes(), largest);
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

	// Room

	/**
	 * Whoever is gone makes room for whoever is not, seeds last. Who goes without a place
	 * here leaves a tombstone, or old rumors would revive it.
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
				.log("member={} status={} refused: there are maxMembers={} already (logged once, until an eighth of"
						+ " the room is free; remove members, or allow more)", stranger.uri(), stranger.status(),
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

	/** A table that is full to the last place has room for all if nobody is refused. */
	private void tryAgain() {
		if (this.scheduler.nanoTime() - this.lastRefusedNanos < this.trials.pause().toNanos()) {
			this.trial.in(this.trials.pause().dividedBy(QUESTIONS), this::tryAgain);
			askRefused(1);
		}
		else {
			announce();
		}
	}

	/** Takes in that members or options changed: soon, when a datagram is through. */
	void reconsider() {
		if (this.isFull && !this.review.isWaiting()) {
			this.review.in(Duration.ZERO, this::review);
		}
	}

	private void review() {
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

	/** Whoever lives answers, and is admitted or refused again. */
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
