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
 * Who sees the mesh as this node does, by the digests that others tell. News on their way
 * are no difference: whoever differs shortly before or after this view changes does not
 * count.
 * <p>
 * People can also ask a member what it sees differently. What it tells is taken in like
 * all news, so most differences are gone afterwards. Silence is no agreement: there are
 * no differences only if it answers with the same digest.
 */
final class Divergence {

	/** In how many protocol periods news reach all. */
	private static final int PERIODS = 2;

	/** More people than that have to ask again. */
	private static final int MOST_QUESTIONS = 8;

	/** For how long nothing more is told when all is told. */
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

	/** Takes in whether somebody's view is equal to this node's. */
	void heard(MemberUri peer, boolean isSame) {
		long now = this.scheduler.nanoTime();
		if (this.table.digest() != this.digest) {
			this.digest = this.table.digest();
			// Only a view that rested has noted anybody since it last changed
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

	/** Notes that somebody was told what it did not know. */
	void reconciled(MemberUri peer) {
		if (this.table.notes(peer).differingNanos() != null) {
			this.table.note(peer, (notes) -> notes.setDifferingNanos(null));
		}
	}

	/** Returns who answers with a digest, and whether it agrees. */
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

	// What a member sees differently

	/**
	 * Asks a member.
	 * @param whenDone receives what differs, or nothing if the member does not tell
	 * @return whether it is to be probed as well: a member that sees no difference says
	 * nothing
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

	/** Takes in the end of that probe, and whether its answer had this node's digest. */
	void probed(MemberUri peer, boolean isSame) {
		Question question = this.questions.get(peer);
		if (question != null) {
			question.agrees = isSame && hasDigest(peer);
			question.put();
			question.endSoon();
		}
	}

	/** Takes in what a member knows, before this node learns from it. */
	void receive(Message.SyncRange range) {
		Question question = this.questions.get(range.sender());
		if (question != null && range.complete()) {
			question.compare(range);
			question.endSoon();
		}
	}

	/** Tells everybody who waits that there will be no answer. */
	void stop() {
		List.copyOf(this.questions.values()).forEach((question) -> question.end(false));
	}

	/** What one member is asked. */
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

		/** Once, as soon as it is known that the member understands it. */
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
			// A payload that did not fit the datagram tells nothing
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
