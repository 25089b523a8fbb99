package io.membership.swim;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.membership.DropReason;
import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Rumor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Who may be a member in this node's view: those on a list, if there is one, and no more
 * than the option {@code maxMembers} says, because anybody who is believed can make up
 * members. Living seeds and whom the application adds are its own choice, and always
 * admitted.
 * <p>
 * Who lives and was refused is asked as soon as there is room. As long as somebody is
 * refused, this view differs from others for good, and is not compared with them.
 */
final class Admission {

	private static final Logger logger = LoggerFactory.getLogger(Admission.class);

	/**
	 * Which part of the room must be free before a full table counts as one with room, so
	 * that a table that is always nearly full does not change its mind all the time.
	 */
	private static final int FREE_PART = 8;

	/** How many of the refused are remembered. */
	private static final int MOST_REFUSED = 64;

	/** How often one of them is asked while a table is to show whether it has room. */
	private static final int QUESTIONS = 4;

	/** What payloads share that came in larger datagrams than this node sends. */
	static final int SPARE_BYTES = 4 << 20;

	private static final Duration LONGEST_TRIAL = Duration.ofHours(1);

	private final Environment environment;

	private final Clock clock;

	private Set<MemberUri> allowed = Set.of();

	private Supplier<MembershipOptions> options = () -> MembershipOptions.DEFAULTS;

	private Predicate<MemberUri> isSeed = (uri) -> false;

	private Runnable onChange = () -> {
	};

	private Consumer<MemberUri> greet = (uri) -> {
	};

	private boolean isFull;

	private boolean payloadLogged;

	private boolean refusesTheLiving;

	/** Living strangers, the last refused last. */
	private final Set<MemberUri> refused = new LinkedHashSet<>(0);

	private long lastRefusedNanos;

	/** For how long nobody must be refused before a nearly full table has room. */
	private Duration trial = Duration.ZERO;

	private final Clock.Timer next;

	Admission(Environment environment, Clock clock) {
		this.environment = environment;
		this.clock = clock;
		this.next = clock.timer();
	}

	/**
	 * Sets what to go by.
	 * @param options tell how many members there may be
	 * @param isSeed whether somebody is always admitted
	 * @param onChange called later, when this node begins or ceases to refuse the living
	 * @param greet pings one URI
	 */
	void goBy(Supplier<MembershipOptions> options, Predicate<MemberUri> isSeed, Runnable onChange,
			Consumer<MemberUri> greet) {
		this.options = options;
		this.isSeed = isSeed;
		this.onChange = onChange;
		this.greet = greet;
	}

	/** Restricts the members; an empty list allows everybody. */
	void allow(Collection<MemberUri> uris) {
		this.allowed = Set.copyOf(uris);
	}

	boolean isAllowed(MemberUri uri) {
		return this.allowed.isEmpty() || this.allowed.contains(uri);
	}

	/** Members that are not on the list are only tolerated as long as they are alive. */
	boolean tolerates(Rumor rumor) {
		return isAllowed(rumor.uri()) || rumor.status() == MemberStatus.ALIVE
				|| rumor.status() == MemberStatus.NON_DECRYPTABLE;
	}

	/** Whether this node leaves members out, so that its view differs from others'. */
	boolean isRestricted() {
		return !this.allowed.isEmpty() || this.refusesTheLiving;
	}

	/** Whether a stranger is admitted however many members there are. */
	boolean isWanted(Rumor stranger, Evidence evidence) {
		return evidence.cause() == Cause.REQUESTED || evidence.cause() == Cause.STARTED
				|| (lives(stranger) && this.isSeed.test(stranger.uri()));
	}

	private static boolean lives(Rumor member) {
		return member.status().compareTo(MemberStatus.DEAD) < 0;
	}

	boolean isSeed(MemberUri uri) {
		return this.isSeed.test(uri);
	}

	boolean hasRoom(int members) {
		return members < this.options.get().maxMembers();
	}

	/**
	 * Whether there is room for a large payload. Each member may have one that fits a
	 * datagram of this node.
	 * @param excess see {@link MemberStore#excess()}, with this payload
	 */
	boolean admitsPayload(Rumor rumor, long excess) {
		int bytes = Objects.requireNonNull(rumor.payload()).bytes();
		int largest = this.options.get().maxPacketSize();
		if (bytes <= largest || excess <= SPARE_BYTES) {
			return true;
		}
		this.environment.observer().dropped(DropReason.OVERSIZED);
		if (!this.payloadLogged) {
			this.payloadLogged = true;
			logger.warn("member={} payload of {} bytes refused: there is no more room for those above maxPacketSize={}"
					+ " (logged once; give all members the same size)", rumor.uri(), bytes, largest);
		}
		return false;
	}

	/** Refuses a stranger for whom there is no room. */
	void refuse(Rumor stranger) {
		this.environment.observer().dropped(DropReason.TOO_MANY_MEMBERS);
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
		if (lives(stranger)) {
			this.lastRefusedNanos = this.environment.nanoTime();
			this.refused.remove(stranger.uri());
			if (this.refused.size() < MOST_REFUSED) {
				this.refused.add(stranger.uri());
			}
			beginToRefuse();
		}
	}

	private void beginToRefuse() {
		if (!this.refusesTheLiving) {
			this.refusesTheLiving = true;
			this.trial = this.trial.isZero() ? this.options.get().antiEntropyPeriod()
					: Durations.doubled(this.trial, LONGEST_TRIAL);
			changed();
			tryLater();
		}
	}

	/**
	 * Takes in that fewer members live, or that there may be more.
	 * @param members how many members there are
	 * @param gone how many of them make room for others
	 */
	void reconsider(int members, int gone) {
		int most = this.options.get().maxMembers();
		int nearlyFull = most - Math.max(most / FREE_PART, 1);
		this.isFull &= members > nearlyFull;
		if (this.refusesTheLiving) {
			ask(most - members + gone);
			if (members - gone <= nearlyFull) {
				this.trial = Duration.ZERO;
				ceaseToRefuse();
			}
		}
	}

	/** Whoever lives answers, and is admitted or refused again. */
	private void ask(int count) {
		List<MemberUri> asked = this.refused.stream().limit(Math.max(count, 0)).toList();
		asked.forEach(this.refused::remove);
		asked.forEach((uri) -> this.clock.after(Duration.ZERO, () -> this.greet.accept(uri)));
	}

	private void tryLater() {
		this.next.in(this.trial.dividedBy(QUESTIONS), this::tryAgain);
	}

	/** A table that is full to the last place has room for all if nobody is refused. */
	private void tryAgain() {
		if (this.environment.nanoTime() - this.lastRefusedNanos >= this.trial.toNanos()) {
			ceaseToRefuse();
		}
		else {
			ask(1);
			tryLater();
		}
	}

	private void ceaseToRefuse() {
		if (this.refusesTheLiving) {
			this.refusesTheLiving = false;
			stop();
			changed();
		}
	}

	/** Later, because a rumor is just being taken in. */
	private void changed() {
		this.clock.after(Duration.ZERO, this.onChange);
	}

	void stop() {
		this.next.cancel();
	}

}
