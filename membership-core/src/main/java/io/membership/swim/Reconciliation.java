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
 * Schedules anti-entropy, in which this node compares its member list with a peer's. The
 * delay is one protocol period after an exchange that changed something. It doubles after
 * each exchange that did not, up to the anti-entropy period. A permanent difference
 * therefore costs no more traffic than in Tarantool, which always waits the full
 * anti-entropy period.
 * <p>
 * Peers that do not support digests are selected at random for a full-state exchange.
 * With other peers, a range exchange starts only when the digest in an ACK differs from
 * this node's. Each kind of exchange has its own backoff, so that neither starves the
 * other. {@link ViewExchange} builds the messages.
 */
final class Reconciliation {

	/**
	 * The number of random members examined to find one without digest support. The limit
	 * keeps a few such members from receiving the requests of the whole cluster.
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

	/** The range exchange in progress, if any. */
	private @Nullable Comparison current;

	/** The start time of the last range exchange. */
	private @Nullable Long begunNanos;

	/**
	 * Whether the last range exchange changed either list, which suggests that other
	 * peers differ too.
	 */
	private boolean encouraged;

	/** Whether this node has not yet compared its list with any peer's. */
	private boolean young = true;

	/**
	 * The last digest received from a peer if it matched this node's, otherwise
	 * {@code null}.
	 */
	private @Nullable Long agreed;

	private @Nullable Long differingSince;

	private long lastDigest;

	private long changedNanos;

	/**
	 * Creates the anti-entropy scheduler of one node.
	 * @param hear applies a member state received from a peer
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

	/**
	 * Cancels all exchanges in progress, because they are based on an earlier member
	 * list.
	 */
	void breakOff() {
		this.current = null;
		this.exchange.stop();
		this.divergence.stop();
	}

	private Backoff pauses() {
		Backoff backoff = new Backoff(this.scheduler::nanoTime, this::period,
				() -> this.options.get().antiEntropyPeriod());
		backoff.next();
		return backoff;
	}

	private Duration pauseAfter(boolean useful, Backoff backoff) {
		return this.table.isReference() ? this.options.get().antiEntropyPeriod()
				: (useful ? backoff.reset() : backoff).next();
	}

	private Duration period() {
		return this.options.get().protocolPeriod();
	}

	/**
	 * Applies a member state from a peer, which may be old, and returns whether it
	 * changed the member list.
	 */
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

	// Full-state exchange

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

	/**
	 * Returns a random alive member without digest support, or {@code null}. In Tarantool
	 * mode this node may select itself, as Tarantool does.
	 */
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

	/** Applies a full-state response, whether or not this node requested it. */
	void receive(Message.SyncAck answer) {
		boolean isNews = learn(answer.sender(), answer.entries());
		if (this.awaitsFullState) {
			drawIn(pauseAfter(isNews, this.fullStatePauses));
		}
	}

	// Range exchange

	/** Returns whether this node supports digests. */
	boolean isPossible() {
		return this.abilities.has(Ability.VIEW_DIGEST);
	}

	/** Returns whether a digest equals the digest of this node's member list. */
	boolean isMine(long digest) {
		return isPossible() && digest == this.table.digest();
	}

	/**
	 * Returns whether the most recently received digest matches this node's member list.
	 */
	boolean isAgreed() {
		return this.agreed != null && isMine(this.agreed);
	}

	/**
	 * Records a peer's digest. Returns {@code false} if it was ignored because this node
	 * does not support digests or sent the digest itself.
	 */
	boolean heard(MemberUri peer, long digest) {
		boolean counts = isPossible() && !this.table.isSelf(peer);
		if (counts) {
			this.agreed = isMine(digest) ? digest : null;
			this.divergence.heard(peer, isMine(digest));
		}
		return counts;
	}

	/**
	 * Handles the digest in an ACK, and starts a range exchange if it differs and an
	 * exchange is due.
	 */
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

	/**
	 * Resets the backoff if the member list has changed, and ends the current exchange if
	 * the peer has stopped sending.
	 */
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
	 * Returns whether a range exchange should start. Most differences are updates that
	 * gossip is still spreading. An exchange therefore waits until the local list has
	 * been stable for one period, or the difference has lasted for two. It also waits for
	 * the end of any {@linkplain Obituaries death broadcast}.
	 */
	private boolean isDue(long now, long differingNanos) {
		long period = period().toNanos();
		long pause = this.rangesPauses.pause().toNanos() + (this.health.multiplier() - 1) * period;
		boolean paused = this.begunNanos == null || now - this.begunNanos >= pause;
		return paused && !this.dissemination.isBroadcastingDeaths()
				&& (this.encouraged || now - this.changedNanos >= period || differingNanos >= 2 * period);
	}

	/** Answers a digest request. Requests from non-members are dropped. */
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
			// An entry for this node without a payload counts as an empty payload, which
			// this node refutes unless its payload is empty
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

	/**
	 * A range exchange: the peer, the local list that the request was based on, and the
	 * progress so far.
	 */
	private record Comparison(MemberUri peer, ViewDigest view, long lastSignNanos, boolean answered, boolean useful) {
	}

}
