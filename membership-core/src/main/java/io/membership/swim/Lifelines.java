package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Rumor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Idle connections that break when a process ends, because its operating system closes
 * them. All who accept them have their places on a ring, by the hashes of their URIs, and
 * each watches the next two. So a member has as many in a mesh of any size, and two
 * others learn of its end at once: as many as it takes to believe a refusal.
 * <p>
 * A lifeline that breaks is a reason to probe, and no more than that: its other end may
 * have closed it and live. One that cannot be opened means nothing at all.
 */
final class Lifelines extends Part {

	private static final Logger logger = LoggerFactory.getLogger(Lifelines.class);

	private static final int WATCHED = Suspicion.WITNESSES;

	/** Collects what changes at the same time, and lets who restarts begin to listen. */
	static final Duration PAUSE = Duration.ofSeconds(1);

	private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);

	/** After so many failures in a row it is no restart that prevents a lifeline. */
	private static final int FAILURES = 5;

	private final BiConsumer<MemberUri, @Nullable MemberUri> onSevered;

	private final Clock.Timer choice;

	private final Clock.Timer check;

	private final Map<MemberUri, Lifeline> lifelines = new HashMap<>(0);

	private boolean failureLogged;

	/**
	 * Creates the lifelines of one node.
	 * @param onSevered told whose lifeline broke, and who else had one to it
	 */
	Lifelines(Context context, BiConsumer<MemberUri, @Nullable MemberUri> onSevered) {
		super(context);
		this.onSevered = onSevered;
		this.choice = this.clock.timer();
		this.check = this.clock.timer();
		this.table.whenChanged(this::reconsider);
	}

	/**
	 * Begins, ends or goes on as the options say, and where this node is by now. What
	 * others are told of that follows from it.
	 */
	void begin() {
		MembershipOptions current = options();
		boolean wanted = current.lifelines() && !current.extensions().isEmpty();
		if (wanted || isActive()) {
			this.abilities.acceptsLifelines(this.environment.acceptLifelines(wanted));
			chooseSoon();
		}
	}

	void stop() {
		this.choice.cancel();
		this.check.cancel();
		this.lifelines.values().forEach(Lifeline::close);
		this.lifelines.clear();
	}

	private boolean isActive() {
		return this.abilities.has(Ability.LIFELINES);
	}

	/** A member changed, which hardly ever makes a difference in a large mesh. */
	private void reconsider(MemberUri member) {
		if (isActive() && !this.choice.isWaiting()
				&& (this.lifelines.size() < WATCHED || this.lifelines.containsKey(member) || isNearer(member))) {
			chooseSoon();
		}
	}

	private boolean isNearer(MemberUri member) {
		Comparator<MemberUri> order = after(this.table.selfUri());
		return !this.table.isSelf(member)
				&& this.lifelines.keySet().stream().anyMatch((watched) -> order.compare(member, watched) < 0);
	}

	private void chooseSoon() {
		this.choice.in(PAUSE, this::choose);
	}

	private void choose() {
		MemberUri self = this.table.selfUri();
		List<MemberUri> watched = isActive() ? nearest(self, after(self)) : List.of();
		this.lifelines.entrySet().removeIf((lifeline) -> {
			boolean isOver = !watched.contains(lifeline.getKey());
			if (isOver) {
				lifeline.getValue().close();
			}
			return isOver;
		});
		for (MemberUri member : watched) {
			if (!this.lifelines.containsKey(member)) {
				Lifeline lifeline = new Lifeline(member);
				this.lifelines.put(member, lifeline);
				lifeline.open();
			}
		}
		follow();
	}

	/**
	 * A lifeline leads to one process at one address. Nothing breaks it if that host is
	 * gone, or somebody else lives there by now.
	 */
	private void follow() {
		if (!this.lifelines.isEmpty()) {
			this.check.in(PAUSE, this::follow);
			this.lifelines.values().forEach(Lifeline::follow);
		}
	}

	/** Returns who watches a member beside this node. */
	private @Nullable MemberUri otherWatcher(MemberUri member) {
		return nearest(member, after(member).reversed()).stream()
			.filter((watcher) -> !this.table.isSelf(watcher))
			.findFirst()
			.orElse(null);
	}

	/** Returns the first on the ring by some order. */
	private List<MemberUri> nearest(MemberUri member, Comparator<MemberUri> order) {
		List<MemberUri> nearest = new ArrayList<>();
		this.table.forEach((known) -> {
			if (isOnRing(known) && !known.uri().equals(member)
					&& (nearest.size() < WATCHED || order.compare(known.uri(), nearest.get(WATCHED - 1)) < 0)) {
				nearest.add(known.uri());
				nearest.sort(order);
				nearest.subList(Math.min(nearest.size(), WATCHED), nearest.size()).clear();
			}
		});
		return nearest;
	}

	private boolean isOnRing(Rumor known) {
		return known.status().compareTo(MemberStatus.DEAD) < 0
				&& (this.table.isSelf(known.uri()) || this.abilities.can(known.uri(), Ability.LIFELINES));
	}

	/** Returns the order in which others follow a member on the ring. */
	private static Comparator<MemberUri> after(MemberUri member) {
		long begin = ViewDigest.hash(member);
		return (one, other) -> Long.compareUnsigned(ViewDigest.hash(one) - begin, ViewDigest.hash(other) - begin);
	}

	/** A member that this node watches, as long as it does. */
	private final class Lifeline {

		private final MemberUri member;

		private Cancellable current = () -> {
		};

		private Duration pause = PAUSE;

		private long openedNanos;

		private int failures;

		private long bootId;

		private @Nullable Object place;

		Lifeline(MemberUri member) {
			this.member = member;
		}

		void follow() {
			if (this.bootId != bootId()
					|| !Objects.equals(this.place, Lifelines.this.environment.placeOf(this.member))) {
				close();
				this.pause = PAUSE;
				open();
			}
		}

		private long bootId() {
			Rumor known = Lifelines.this.table.get(this.member);
			return (known != null) ? known.bootId() : this.bootId;
		}

		void open() {
			this.bootId = bootId();
			this.place = Lifelines.this.environment.placeOf(this.member);
			this.openedNanos = Lifelines.this.environment.nanoTime();
			this.current = Lifelines.this.environment.openLifeline(this.member, this::over);
		}

		void close() {
			this.current.cancel();
		}

		private void over(boolean wasOpen) {
			this.failures = wasOpen ? 0 : this.failures + 1;
			if (this.failures == FAILURES && !Lifelines.this.failureLogged) {
				Lifelines.this.failureLogged = true;
				logger.warn("No lifeline to {}: its TCP port {} cannot be reached. Probes notice when it is gone"
						+ " (logged once)", this.member, this.member.port());
			}
			openAgain();
			if (wasOpen) {
				Lifelines.this.onSevered.accept(this.member, otherWatcher(this.member));
			}
		}

		/** Whoever closes one after the other is left alone more and more. */
		private void openAgain() {
			long lasted = Lifelines.this.environment.nanoTime() - this.openedNanos;
			this.pause = (lasted >= LONGEST_PAUSE.toNanos()) ? PAUSE : this.pause;
			this.current = Lifelines.this.clock.after(this.pause, this::open);
			this.pause = Durations.doubled(this.pause, LONGEST_PAUSE);
		}

	}

}
