package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import io.membership.DropReason;
import io.membership.Evidence;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.Message.Ability;
import io.membership.message.Rumor;
import io.membership.message.ViewDigest;
import io.membership.support.Backoff;
import io.membership.support.Sample;

/**
 * When this node compares its view with another: a protocol period after a comparison
 * that was of use, and twice as long after each that was not, up to the anti-entropy
 * period. So a difference that nothing removes costs no more than the reference does,
 * which always pauses that long.
 * <p>
 * Members without digests are drawn at random then, and asked for full state. Of the
 * others only one is asked whose answer to a probe shows a difference, for ranges. Each
 * format has its own pause, so that neither kind of member crowds the other out.
 * {@link ViewExchange} has what is said.
 */
final class Reconciliation {

	/**
	 * How many are drawn in search of one without digests. One of few is not asked much
	 * more often than in a mesh of its likes.
	 */
	private static final int DRAWS = 4;

	private final Scheduler scheduler;

	private final Transport transport;

	private final EventSink events;

	private final Supplier<MembershipOptions> options;

	private final LocalHealth health;

	private final MemberTable table;

	private final Abilities abilities;

	private final BiConsumer<Rumor, Evidence> hear;

	private final Dissemination dissemination;

	private final ViewExchange exchange;

	private final Divergence divergence;

	private final Clock.Timer nextDraw;

	private final Backoff fullStatePauses;

	private boolean awaitsFullState;

	private final Backoff rangesPauses;

	/** The comparison of ranges that is under way. */
	private @Nullable Comparison current;

	/** When the last one began. */
	private @Nullable Long begunNanos;

	/** Whether it brought anything to anybody, so that others may differ as much. */
	private boolean encouraged;

	/** Whether this node has yet to see another view. */
	private boolean young = true;

	/** This node's digest when somebody last had the same, and nobody since another. */
	private @Nullable Long agreed;

	private @Nullable Long differingSince;

	private long lastDigest;

	private long changedNanos;

	/**
	 * Creates the schedule of one node.
	 * @param hear takes in what somebody else knows
	 */
	Reconciliation(Scheduler scheduler, Transport transport, EventSink events, Supplier<MembershipOptions> options,
			Clock clock, LocalHealth health, MemberTable table, Abilities abilities, Dissemination dissemination,
			ViewExchange exchange, Divergence divergence, BiConsumer<Rumor, Evidence> hear) {
		this.scheduler = scheduler;
		this.transport = transport;
		this.events = events;
		this.options = options;
		this.health = health;
		this.table = table;
		this.abilities = abilities;
		this.dissemination = dissemination;
		this.hear = hear;
		this.exchange = exchange;
		this.divergence = divergence;
		this.nextDraw = clock.timer();
		this.fullStatePauses = pauses();
		this.rangesPauses = pauses();
	}

	void begin() {
		breakOff();
		draw();
	}

	/** Ends what is under way: it goes by what this node knew when it began. */
	void breakOff() {
		this.current = null;
		this.exchange.stop();
		this.divergence.stop();
	}

	private Backoff pauses() {
		Backoff pauses = new Backoff(this.scheduler::nanoTime, this::period,
				() -> this.options.get().antiEntropyPeriod());
		pauses.next();
		return pauses;
	}

	private Duration pauseAfter(boolean useful, Backoff pauses) {
		return this.table.isReference() ? this.options.get().antiEntropyPeriod()
				: (useful ? pauses.reset() : pauses).next();
	}

	private Duration period() {
		return this.options.get().protocolPeriod();
	}

	/** Takes in what somebody knows, maybe for long; returns whether it was news. */
	private boolean learn(@Nullable MemberUri sender, Rumor entry) {
		Rumor before = this.table.get(entry.uri());
		this.hear.accept(entry.withTimeToLive(this.dissemination.timeToLiveOfFullState()),
				Evidence.reported(Evidence.Cause.SYNC, sender));
		return !Objects.equals(before, this.table.get(entry.uri()));
	}

	private boolean learn(@Nullable MemberUri sender, List<Rumor> entries) {
		boolean isNews = false;
		for (Rumor entry : entries) {
			isNews |= learn(sender, entry);
		}
		return isNews;
	}

	// Full state

	private void draw() {
		this.exchange.expireUpdates();
		MemberUri peer = withoutDigests();
		if (peer == null) {
			drawIn(this.table.hasCompany() ? this.options.get().antiEntropyPeriod() : period());
			return;
		}
		this.awaitsFullState = true;
		this.nextDraw.in(period(), () -> drawIn(period()));
		this.exchange.askInFull(peer);
	}

	private void drawIn(Duration pause) {
		this.awaitsFullState = false;
		this.nextDraw.in(pause, this::draw);
	}

	/** The reference may draw itself. */
	private @Nullable MemberUri withoutDigests() {
		Sample<Rumor> members = this.table.sample();
		for (int left = isPossible() ? DRAWS : this.table.size(); left > 0 && members.hasNext(); left--) {
			Rumor member = members.next();
			if (member.isAlive() && (this.table.isReference() || !this.table.isSelf(member.uri()))
					&& !this.abilities.can(member.uri(), Ability.VIEW_DIGEST)) {
				return member.uri();
			}
		}
		return null;
	}

	void receive(Message.SyncRequest request) {
		MemberUri sender = request.sender();
		boolean isNews = learn(sender, request.entries());
		if (isNews && !this.table.isReference() && !this.awaitsFullState
				&& this.fullStatePauses.pause().compareTo(period()) > 0) {
			drawIn(pauseAfter(true, this.fullStatePauses));
		}
		if (sender != null) {
			this.exchange.whenAffordable(sender, request, () -> this.exchange.answer(sender, request));
		}
	}

	/** Takes in an answer, asked for or not. */
	void receive(Message.SyncAck answer) {
		boolean isNews = learn(answer.sender(), answer.entries());
		if (this.awaitsFullState) {
			drawIn(pauseAfter(isNews, this.fullStatePauses));
		}
	}

	// Digests and ranges

	/** Whether this node has a digest at all. */
	boolean isPossible() {
		return this.abilities.has(Ability.VIEW_DIGEST);
	}

	/** Whether a view is equal to this node's. */
	boolean isMine(long digest) {
		return isPossible() && digest == this.table.digest();
	}

	/** Whether the last who told a digest sees the mesh as this node does. */
	boolean isAgreed() {
		return this.agreed != null && isMine(this.agreed);
	}

	/** Takes in the digest of somebody's view, and returns whether it counts. */
	boolean heard(MemberUri peer, long digest) {
		boolean counts = isPossible() && !this.table.isSelf(peer);
		if (counts) {
			this.agreed = isMine(digest) ? digest : null;
			this.divergence.heard(peer, isMine(digest));
		}
		return counts;
	}

	/** Takes in the digest of one that answered a probe. */
	void compareViewsIfDifferent(MemberUri peer, long digest) {
		if (!heard(peer, digest)) {
			return;
		}
		long now = this.scheduler.nanoTime();
		catchUp(now);
		if (isMine(digest)) {
			this.young = false;
			this.differingSince = null;
			this.dissemination.heardByOneMore();
			return;
		}
		this.differingSince = Objects.requireNonNullElse(this.differingSince, now);
		if (this.current == null && (this.young || isDue(now, now - this.differingSince))) {
			this.current = new Comparison(peer, this.table.told(), now, false, false);
			this.begunNanos = now;
			this.exchange.askByDigests(peer, this.current.view);
		}
	}

	/** Notices a change of this view, and that the partner has no more to say. */
	private void catchUp(long now) {
		if (this.lastDigest != this.table.digest()) {
			this.lastDigest = this.table.digest();
			this.changedNanos = now;
			this.rangesPauses.reset().next();
		}
		if (this.current != null && now - this.current.lastSignNanos >= period().toNanos() / 2) {
			if (this.current.answered) {
				this.encouraged = this.current.useful;
				pauseAfter(this.encouraged, this.rangesPauses);
			}
			this.current = null;
		}
	}

	/**
	 * Most differences are news on their way that will arrive by themselves. So a
	 * comparison waits until this view has rested for a period, but for no more than two,
	 * or until a flood of {@link Obituaries} is over.
	 */
	private boolean isDue(long now, long differingNanos) {
		long period = period().toNanos();
		long pause = this.rangesPauses.pause().toNanos() + (this.health.multiplier() - 1) * period;
		boolean paused = this.begunNanos == null || now - this.begunNanos >= pause;
		return paused && !this.dissemination.isBroadcastingDeaths()
				&& (this.encouraged || now - this.changedNanos >= period || differingNanos >= 2 * period);
	}

	/** Only members are told. */
	void receive(Message.SyncDigests question) {
		MemberUri sender = question.sender();
		if (sender == null || this.table.get(sender) == null) {
			this.events.observer().dropped(DropReason.INCOMPLETE);
		}
		else if (!this.table.isSelf(sender)) {
			this.exchange.whenAffordable(sender, question, () -> this.exchange.answer(sender, question));
		}
	}

	void receive(Message.SyncRange range) {
		long before = this.table.digest();
		this.divergence.receive(range);
		for (Rumor entry : range.entries()) {
			// Who knows no payload of this node misquotes it, unless it has none
			boolean isBare = entry.payload() == null && this.table.isSelf(entry.uri());
			learn(range.sender(), isBare ? entry.withPayload(this.transport.format().emptyPayload()) : entry);
		}
		Comparison last = this.current;
		if (last != null && last.peer.equals(range.sender())) {
			boolean corrected = range.complete() && this.exchange.correct(last.peer, range, last.view);
			boolean useful = corrected || this.table.digest() != before;
			if (useful) {
				this.divergence.reconciled(last.peer);
			}
			this.current = new Comparison(last.peer, last.view, this.scheduler.nanoTime(), true, last.useful || useful);
			this.young = false;
		}
	}

	/** With whom ranges are compared, what this node asked with, and how it goes. */
	private record Comparison(MemberUri peer, ViewDigest view, long lastSignNanos, boolean answered, boolean useful) {
	}

}
