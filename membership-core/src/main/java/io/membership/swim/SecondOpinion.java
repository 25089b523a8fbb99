package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.ProbeResult;
import io.membership.ViewDifference;
import io.membership.message.Message;
import io.membership.message.Rumor;
import org.jspecify.annotations.Nullable;

/**
 * Asks others what they see differently, for people who want to know. What they tell is
 * taken in like all news, so most differences are gone afterwards. Silence is no
 * agreement: there are no differences only if the other answers with the same digest.
 */
final class SecondOpinion extends Part {

	/** More people than that have to ask again. */
	private static final int MOST_QUESTIONS = 8;

	/** For how long nothing more is told when all is told. */
	private static final Duration SILENCE = Duration.ofMillis(500);

	private final Reconciliation reconciliation;

	private final Map<MemberUri, Question> questions = new HashMap<>();

	SecondOpinion(Context context, Reconciliation reconciliation) {
		super(context);
		this.reconciliation = reconciliation;
	}

	/**
	 * Asks a member.
	 * @param whenDone receives what differs, or nothing if the member does not tell
	 * @return whether it was asked, and is to be probed as well: a member that sees no
	 * difference says nothing
	 */
	boolean ask(MemberUri peer, Consumer<Optional<List<ViewDifference>>> whenDone) {
		Question asked = this.questions.get(peer);
		if (asked != null) {
			asked.people.add(whenDone);
			return false;
		}
		if (this.questions.size() == MOST_QUESTIONS || !this.reconciliation.isPossible() || this.table.isSelf(peer)
				|| this.table.get(peer) == null) {
			whenDone.accept(Optional.empty());
			return false;
		}
		Question question = new Question(HashedView.of(this.table));
		question.people.add(whenDone);
		this.questions.put(peer, question);
		put(peer, question);
		return true;
	}

	/** Sends the question once, as soon as it is known that the member understands it. */
	private void put(MemberUri peer, Question question) {
		if (!question.isPut && compares(peer)) {
			question.isPut = true;
			this.table.addresses().send(peer, this.reconciliation.question(peer, question.view));
		}
	}

	private boolean compares(MemberUri peer) {
		return Ability.VIEW_DIGEST.isIn(this.table.abilities(peer));
	}

	/** Takes in whether a member that was asked is there, just after its digest. */
	void probed(MemberUri peer, ProbeResult result) {
		Question question = this.questions.get(peer);
		if (question != null) {
			question.agrees = result instanceof ProbeResult.Alive && compares(peer) && this.reconciliation.isAgreed();
			put(peer, question);
			endSoon(peer, question);
		}
	}

	/** Takes in what a member knows, before this node learns from it. */
	void receive(Message.SyncRange range) {
		MemberUri sender = range.sender();
		Question question = (sender != null) ? this.questions.get(sender) : null;
		if (sender != null && question != null && range.complete()) {
			question.compare(range);
			endSoon(sender, question);
		}
	}

	private void endSoon(MemberUri peer, Question question) {
		question.end.cancel();
		question.end = this.clock.after(SILENCE, () -> end(peer, question));
	}

	private void end(MemberUri peer, Question question) {
		this.questions.remove(peer);
		boolean isSilent = question.differences.isEmpty() && !question.agrees;
		Optional<List<ViewDifference>> result = isSilent ? Optional.empty()
				: Optional.of(List.copyOf(question.differences.values()));
		question.people.forEach((whenDone) -> whenDone.accept(result));
	}

	/** Tells everybody who waits that there will be no answer. */
	void stop() {
		List<Question> open = new ArrayList<>(this.questions.values());
		this.questions.clear();
		open.forEach((question) -> {
			question.end.cancel();
			question.people.forEach((whenDone) -> whenDone.accept(Optional.empty()));
		});
	}

	/** What one member is asked. */
	private static final class Question {

		private final HashedView view;

		private final List<Consumer<Optional<List<ViewDifference>>>> people = new ArrayList<>(1);

		private final Map<MemberUri, ViewDifference> differences = new TreeMap<>();

		private Cancellable end = () -> {
		};

		private boolean isPut;

		private boolean agrees;

		Question(HashedView view) {
			this.view = view;
		}

		private void compare(Message.SyncRange range) {
			Map<MemberUri, Rumor> theirs = new HashMap<>();
			range.entries()
				.stream()
				.filter((entry) -> ViewDigest.counts(entry.status()))
				.forEach((entry) -> theirs.put(entry.uri(), entry));
			for (HashedView.Entry entry : this.view.within(new HashedView.Range(range.from(), range.to()))) {
				Rumor mine = entry.known();
				if (ViewDigest.counts(mine.status())) {
					compare(mine.uri(), mine, theirs.remove(mine.uri()));
				}
			}
			theirs.forEach((uri, known) -> compare(uri, null, known));
		}

		private void compare(MemberUri uri, @Nullable Rumor mine, @Nullable Rumor theirs) {
			if (mine == null || theirs == null || !isSame(mine, theirs)) {
				this.differences.put(uri,
						new ViewDifference(uri, status(mine), status(theirs), incarnation(mine), incarnation(theirs)));
			}
		}

		/** A payload that did not fit the datagram tells nothing. */
		private static boolean isSame(Rumor mine, Rumor theirs) {
			Rumor comparable = (theirs.payload() != null) ? theirs : theirs.withPayload(mine.payload());
			return ViewDigest.contribution(mine) == ViewDigest.contribution(comparable);
		}

		private static @Nullable MemberStatus status(@Nullable Rumor known) {
			return (known != null) ? known.status() : null;
		}

		private static long incarnation(@Nullable Rumor known) {
			return (known != null) ? known.incarnation() : 0;
		}

	}

}
