package io.membership.swim;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipObserver.ProbeOutcome;
import io.membership.message.Rumor;

/**
 * One who is alive here does not die on another one's word, unless two members found that
 * nothing listens there. Whoever was cut off for long took all others for dead and says
 * so when it is back; if that were believed, members that answered each other all the
 * time would call each other dead. So the one concerned is probed out of its turn, hears
 * the word, and can refute it. If it does not answer, it is suspected as after any failed
 * probe. Of a suspect the word counts as soon as this node has probed it in vain itself,
 * or others found that nothing listens there. That somebody else accuses it says as
 * little as the word.
 * <p>
 * The word counts at once if it names enough members that found nobody at the address,
 * which is said of those whose lifelines broke; but only where this node has lifelines
 * itself.
 * <p>
 * Only a few are probed at the same time, because there may be a word about everybody.
 */
final class Confrontation extends Part {

	static final int MOST_AT_ONCE = 16;

	/** Of whom there are still more words, the usual probes find out. */
	private static final int MOST_BYTES = 4 << 20;

	private @Nullable BiFunction<Rumor, Consumer<ProbeOutcome>, Probe> prober;

	private final Map<MemberUri, Word> waiting = new LinkedHashMap<>();

	private final List<Probe> probes = new ArrayList<>();

	private boolean beginning;

	private int bytes;

	Confrontation(Context context) {
		super(context);
	}

	/**
	 * Sets who probes the subject of a rumor, tells it of that, and calls back when that
	 * is over.
	 */
	void probeBy(BiFunction<Rumor, Consumer<ProbeOutcome>, Probe> newProber) {
		this.prober = newProber;
	}

	/**
	 * Whether the subject of a rumor is to answer first, and the word does not count yet.
	 * Where failed probes make no suspects, there is nothing but the word of others.
	 */
	boolean isNeeded(Rumor word) {
		boolean deadly = word.status() == MemberStatus.DEAD || word.status() == MemberStatus.NON_DECRYPTABLE;
		Rumor known = deadly ? this.table.get(word.uri()) : null;
		if (this.table.isReference() || known == null || !word.isNewsTo(known) || !options().suspicionEnabled()
				|| isWitnessed(word)) {
			return false;
		}
		Suspicion suspicion = this.table.suspicions().of(known.uri());
		return known.isAlive() || (suspicion != null && !hadItsChance(suspicion));
	}

	/**
	 * Who was cut off hears no refusals, so whoever reports one was not, and others have
	 * given the suspect its time.
	 */
	private boolean hadItsChance(Suspicion suspicion) {
		if (suspicion.isRefused()) {
			return true;
		}
		boolean witnessed = suspicion.accusers().contains(this.table.selfUri());
		return witnessed && this.environment.nanoTime() - suspicion.begunNanos() >= options().ackTimeout().toNanos();
	}

	/**
	 * Puts a word to the one concerned.
	 * @param believe what to do when it counts after all
	 */
	void begin(Rumor word, Runnable believe) {
		if (this.bytes < MOST_BYTES) {
			Word before = this.waiting.put(word.uri(), new Word(word, believe));
			this.bytes += word.bytes() - ((before != null) ? before.rumor().bytes() : 0);
		}
		goOn();
	}

	private boolean isWitnessed(Rumor word) {
		return this.abilities.has(Ability.LIFELINES) && word.supplement()
			.refused()
			.stream()
			.filter((witness) -> this.table.get(witness) != null && !witness.equals(word.uri()))
			.distinct()
			.count() >= Suspicion.WITNESSES;
	}

	private void goOn() {
		if (this.prober == null || this.beginning) {
			return;
		}
		this.beginning = true;
		try {
			while (!this.waiting.isEmpty() && isFree()) {
				Word word = Objects.requireNonNull(this.waiting.remove(this.waiting.keySet().iterator().next()));
				this.bytes -= word.rumor().bytes();
				MemberUri subject = word.rumor().uri();
				if (isNeeded(word.rumor())
						&& this.probes.stream().noneMatch((probe) -> probe.target().equals(subject))) {
					boolean suspected = this.table.suspicions().of(subject) != null;
					this.probes.add(this.prober.apply(word.rumor(), (outcome) -> over(word, suspected, outcome)));
				}
			}
		}
		finally {
			this.beginning = false;
		}
	}

	private void over(Word word, boolean suspected, ProbeOutcome outcome) {
		Rumor known = this.table.get(word.rumor().uri());
		if (suspected && outcome == ProbeOutcome.FAILED && known != null && word.rumor().isNewsTo(known)) {
			word.believe().run();
		}
		goOn();
	}

	private boolean isFree() {
		this.probes.removeIf(Probe::isDone);
		return this.probes.size() < MOST_AT_ONCE;
	}

	void stop() {
		this.waiting.clear();
		this.bytes = 0;
	}

	/**
	 * What somebody says of another member.
	 *
	 * @param rumor what it is
	 * @param believe what to do when it counts
	 */
	private record Word(Rumor rumor, Runnable believe) {

	}

}
