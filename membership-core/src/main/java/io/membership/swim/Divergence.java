package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.ViewDifference;
import io.membership.message.Message;
import io.membership.message.Message.Ability;
import io.membership.message.Rumor;
import io.membership.message.ViewDigest;

/**
 * Tracks which members have the same member list as this node, based on the digests that
 * they send. A mismatch shortly before or after a local change is ignored, because the
 * update is probably still spreading.
 * <p>
 * An operator can also request the exact differences from one member. The member's
 * response is applied like any other update, so most differences disappear as a result. A
 * missing response does not count as agreement: the lists are reported as equal only if
 * the member answers with the same digest.
 */
final class Divergence {

	/** The number of protocol periods that an update needs to reach all members. */
	private static final int PERIODS = 2;

	/**
	 * The maximum number of concurrent comparisons. Further requests get an empty result.
	 */
	private static final int MOST_QUESTIONS = 8;

	/** A comparison is complete when the member has sent nothing for this long. */
	private static final Duration SILENCE = Duration.ofMillis(500);

	private final Scheduler scheduler;

	private final Supplier<MembershipOptions> options;

	private final Clock clock;

	private final MemberTable table;

	private final Abilities abilities;

	private final ViewExchange exchange;

	private final Map<MemberUri, Question> questions = new HashMap<>();

	private long digest;

	private long changedNanos;

	Divergence(Scheduler scheduler, Supplier<MembershipOptions> options, Clock clock, MemberTable table,
			Abilities abilities, ViewExchange exchange) {
		this.scheduler = scheduler;
		this.options = options;
		this.clock = clock;
		this.table = table;
		this.abilities = abilities;
		this.exchange = exchange;
		this.changedNanos = scheduler.nanoTime();
	}

	/** Records whether a peer's digest matches this node's. */
	void heard(MemberUri peer, boolean isSame) {
		long now = this.scheduler.nanoTime();
		if (this.table.digest() != this.digest) {
			this.digest = this.table.digest();
			// Mismatches are recorded only while the list is stable, so only then can
			// there be any to clear
			if (now - this.changedNanos >= patience()) {
				this.table.noted((notes) -> notes.differingNanos() != null && agrees(notes, now))
					.forEach(this::reconciled);
			}
			this.changedNanos = now;
		}
		if (isSame) {
			reconciled(peer);
		}
		else if (now - this.changedNanos >= patience() && this.table.notes(peer).differingNanos() == null) {
			this.table.note(peer, (notes) -> notes.setDifferingNanos(now));
		}
	}

	/** Clears the mismatch recorded for a peer. */
	void reconciled(MemberUri peer) {
		if (this.table.notes(peer).differingNanos() != null) {
			this.table.note(peer, (notes) -> notes.setDifferingNanos(null));
		}
	}

	/**
	 * Returns, for each member that has answered and supports digests, whether its member
	 * list matches this node's.
	 */
	Map<MemberUri, Boolean> all() {
		long now = this.scheduler.nanoTime();
		Map<MemberUri, Boolean> all = new HashMap<>();
		this.table.forEach((known) -> {
			MemberUri peer = known.uri();
			if (!this.table.isSelf(peer) && this.table.contact(peer).hasAnswered() && hasDigest(peer)) {
				all.put(peer, agrees(this.table.notes(peer), now));
			}
		});
		return all;
	}

	private boolean agrees(Notes notes, long now) {
		return notes.differingNanos() == null || now - notes.differingNanos() < patience();
	}

	private long patience() {
		return PERIODS * this.options.get().protocolPeriod().toNanos();
	}

	private boolean hasDigest(MemberUri peer) {
		return Ability.VIEW_DIGEST.isIn(this.table.abilities(peer));
	}

	// Comparisons requested by an operator

	/**
	 * Requests the differences between a member's list and this node's.
	 * @param whenDone receives the differences, or an empty optional if the member does
	 * not respond
	 * @return whether the caller must also probe the member, because a member with an
	 * identical list sends no response
	 */
	boolean ask(MemberUri peer, Consumer<Optional<List<ViewDifference>>> whenDone) {
		Question question = this.questions.get(peer);
		if (question != null) {
			question.people.add(whenDone);
			return false;
		}
		if (this.questions.size() == MOST_QUESTIONS || !this.abilities.has(Ability.VIEW_DIGEST)
				|| this.table.isSelf(peer) || this.table.get(peer) == null) {
			whenDone.accept(Optional.empty());
			return false;
		}
		question = new Question(peer);
		question.people.add(whenDone);
		this.questions.put(peer, question);
		question.put();
		return true;
	}

	/**
	 * Handles the result of the probe that accompanies a comparison.
	 * @param isSame whether the ACK carried this node's digest
	 */
	void probed(MemberUri peer, boolean isSame) {
		Question question = this.questions.get(peer);
		if (question != null) {
			question.agrees = isSame && hasDigest(peer);
			question.put();
			question.endSoon();
		}
	}

	/**
	 * Compares a range of a member's list with this node's. Must be called before the
	 * range is applied.
	 */
	void receive(Message.SyncRange range) {
		Question question = this.questions.get(range.sender());
		if (question != null && range.complete()) {
			question.compare(range);
			question.endSoon();
		}
	}

	/** Ends all pending comparisons with an empty result. */
	void stop() {
		List.copyOf(this.questions.values()).forEach((question) -> question.end(false));
	}

	/** A pending comparison with one member. */
	private final class Question {

		private final MemberUri peer;

		private final ViewDigest view = Divergence.this.table.told();

		private final Clock.Timer ending = Divergence.this.clock.timer();

		private final List<Consumer<Optional<List<ViewDifference>>>> people = new ArrayList<>(1);

		private final Map<MemberUri, ViewDifference> differences = new TreeMap<>();

		private boolean isPut;

		private boolean agrees;

		Question(MemberUri peer) {
			this.peer = peer;
		}

		/** Sends the request once, as soon as the member is known to support digests. */
		void put() {
			if (!this.isPut && hasDigest(this.peer)) {
				this.isPut = true;
				Divergence.this.exchange.askByDigests(this.peer, this.view);
			}
		}

		void endSoon() {
			this.ending.in(SILENCE, () -> end(this.agrees || !this.differences.isEmpty()));
		}

		void end(boolean isTold) {
			this.ending.cancel();
			Divergence.this.questions.remove(this.peer);
			List<ViewDifference> told = isTold ? List.copyOf(this.differences.values()) : null;
			this.people.forEach((whenDone) -> whenDone.accept(Optional.ofNullable(told)));
		}

		void compare(Message.SyncRange range) {
			Map<MemberUri, Rumor> theirs = ViewExchange.byMember(range.entries());
			theirs.values().removeIf((entry) -> !ViewDigest.counts(entry.status()));
			for (ViewDigest.Entry entry : this.view.within(new ViewDigest.Range(range.from(), range.to()))) {
				if (ViewDigest.counts(entry.known().status())) {
					compare(entry.known(), theirs.remove(entry.known().uri()));
				}
			}
			theirs.forEach((uri, only) -> note(new ViewDifference(uri, null, only.status(), 0, only.incarnation())));
		}

		private void compare(Rumor mine, @Nullable Rumor theirs) {
			if (theirs == null) {
				note(new ViewDifference(mine.uri(), mine.status(), null, mine.incarnation(), 0));
				return;
			}
			// Ignore the payload if the peer omitted it because it did not fit in the
			// packet
			Rumor comparable = (theirs.payload() != null) ? mine : mine.withoutPayload();
			if (ViewDigest.contribution(comparable) != ViewDigest.contribution(theirs)) {
				note(new ViewDifference(mine.uri(), mine.status(), theirs.status(), mine.incarnation(),
						theirs.incarnation()));
			}
		}

		private void note(ViewDifference difference) {
			this.differences.put(difference.uri(), difference);
		}

	}

}
