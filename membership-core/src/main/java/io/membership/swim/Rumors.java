package io.membership.swim;

import java.time.Duration;
import java.util.Collection;

import org.jspecify.annotations.Nullable;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.message.Payload;
import io.membership.message.Rumor;
import io.membership.message.Supplement;

/**
 * What a node does with a rumor: it believes what is newer and passes that on, and it
 * contradicts what is wrong about itself (SWIM §4.2).
 */
final class Rumors {

	/**
	 * How long a member may be out of reach before it is dead for this node, and more.
	 */
	private static final Duration UNNOTICED = Duration.ofMinutes(1);

	private static final Duration GOODBYE_PAUSE = Duration.ofSeconds(1);

	/** No limit of the table bounds rumors about those who are not in it. */
	private static final int MOST_UNLISTED = 32;

	private final MemberTable table;

	private final Abilities abilities;

	private final Dissemination dissemination;

	private final Self self;

	private final DeathVerifier verifier;

	private final Hearsay hearsay;

	private final Admission admission;

	private final Clock.Timer goodbyes;

	/** Since when those who just came back heard no goodbyes. */
	private @Nullable Long missedSince;

	Rumors(Clock clock, MemberTable table, Abilities abilities, Dissemination dissemination, Self self,
			DeathVerifier verifier, Hearsay hearsay, Admission admission) {
		this.table = table;
		this.abilities = abilities;
		this.dissemination = dissemination;
		this.self = self;
		this.verifier = verifier;
		this.hearsay = hearsay;
		this.admission = admission;
		this.goodbyes = clock.timer();
	}

	/** Takes in a rumor that somebody else sent. */
	void hear(Rumor rumor, Evidence evidence) {
		if (this.self.refuses(rumor)) {
			return;
		}
		if (this.table.isSelf(rumor.uri())) {
			this.self.hear(rumor, evidence);
		}
		else if (!this.hearsay.isUnvouched(rumor, evidence.reporter())) {
			this.table.confirm(rumor.uri());
			believeIfVerified(rumor, evidence);
		}
	}

	/** Accepts a rumor; one that reports a death must pass verification first. */
	void believeIfVerified(Rumor rumor, Evidence evidence) {
		if (this.verifier.isNeeded(rumor)) {
			this.verifier.verify(rumor, () -> believe(rumor, evidence));
		}
		else {
			believe(rumor, evidence);
		}
	}

	private void believe(Rumor rumor, Evidence evidence) {
		spread(this.admission.affordable(this.abilities.understood(rumor)), evidence);
	}

	/** Starts a rumor. */
	void start(MemberUri about, MemberStatus status, long incarnation, @Nullable Payload payload, Evidence evidence) {
		int timeToLive = Dissemination.initialTimeToLive(this.table.size());
		Supplement supplement = this.table.isSelf(about) ? this.abilities.ownSupplement() : Supplement.NONE;
		spread(new Rumor(about, status, Math.min(incarnation, Rumor.MAX_INCARNATION), payload, timeToLive, supplement),
				evidence);
	}

	/** Believes a rumor if it is news, and passes it on. */
	void spread(Rumor heard, Evidence evidence) {
		Rumor rumor = witnessed(heard);
		Long deadSince = (rumor.isAlive() && !this.table.isReference()) ? this.table.deadSince(rumor.uri()) : null;
		if (this.admission.admits(rumor, evidence) && this.table.adopt(rumor, evidence)) {
			boolean isBack = deadSince != null && rumor.uri().equals(evidence.reporter());
			this.dissemination.add(isBack ? this.dissemination.atFirstHand(rumor) : rumor);
			if (deadSince != null) {
				missedGoodbyes(deadSince - UNNOTICED.toNanos());
			}
		}
		else if (rumor.status() == MemberStatus.SUSPECT && this.abilities.tellAccusers()) {
			confirm(rumor);
		}
		else if (isOnlyPassedOn(rumor) || addsWitnesses(rumor)) {
			this.dissemination.add(rumor);
		}
	}

	/** A watcher whose line broke names the witnesses of a death by suspicion, too. */
	private Rumor witnessed(Rumor rumor) {
		boolean isWitness = rumor.status() == MemberStatus.DEAD && !Obituaries.isOne(rumor)
				&& this.table.notes(rumor.uri()).isSevered();
		Suspicion suspicion = isWitness ? this.table.suspicionOf(rumor.uri()) : null;
		return (suspicion != null && suspicion.isRefused())
				? rumor.with(Supplement.ofAccusers(suspicion.accusers(), suspicion.refused())) : rumor;
	}

	/** Those are news, too: without them, others would probe the dead once more. */
	private boolean addsWitnesses(Rumor rumor) {
		Dissemination.Pending told = Obituaries.isOne(rumor) ? this.dissemination.about(rumor.uri()) : null;
		return told != null && !Obituaries.isOne(told.rumor()) && !told.rumor().isNewsTo(rumor)
				&& told.rumor().isGone();
	}

	/** The reference also tells what became of those whom it does not list. */
	private boolean isOnlyPassedOn(Rumor rumor) {
		return this.table.isReference() && this.table.get(rumor.uri()) == null && !this.table.tolerates(rumor)
				&& this.dissemination.size() < MOST_UNLISTED;
	}

	/** However many come back, those who left are looked at once for all of them. */
	private void missedGoodbyes(long sinceNanos) {
		if (this.missedSince == null || sinceNanos - this.missedSince < 0) {
			this.missedSince = sinceNanos;
		}
		if (!this.goodbyes.isWaiting()) {
			repeatGoodbyes();
		}
	}

	private void repeatGoodbyes() {
		if (this.missedSince != null) {
			this.table.leftSince(this.missedSince).forEach(this::repeatGoodbye);
			this.missedSince = null;
			this.goodbyes.in(GOODBYE_PAUSE, this::repeatGoodbyes);
		}
	}

	/**
	 * Who comes back from the dead, and those with it, did not hear who said goodbye
	 * meanwhile, and take them for dead. Nothing else would tell them, since views are
	 * compared only as to the living.
	 */
	private void repeatGoodbye(Rumor left) {
		if (this.dissemination.about(left.uri()) == null) {
			this.dissemination.add(left.withoutPayload());
		}
	}

	/**
	 * A suspicion that is known already is news all the same if it names somebody new who
	 * confirms it, as long as that makes a difference (Lifeguard §IV.B).
	 */
	private void confirm(Rumor rumor) {
		Rumor known = this.table.get(rumor.uri());
		Suspicion suspicion = this.table.suspicionOf(rumor.uri());
		if (known != null && known.incarnation() == rumor.incarnation() && suspicion != null
				&& suspicion.confirm(rumor.supplement())) {
			this.dissemination.add(rumor.with(Supplement.ofAccusers(suspicion.accusers(), suspicion.refused())));
		}
	}

	/**
	 * Forgets a member and what was to be told of it, which this node would otherwise
	 * hear from itself, with its next ping to itself, and believe.
	 */
	void forget(MemberUri uri, Evidence evidence) {
		this.table.remove(uri, evidence);
		if (!this.table.isSelf(uri)) {
			this.dissemination.forget(this.dissemination.about(uri));
		}
	}

	/** Adds a member without asking it, or revives one that left. */
	void add(MemberUri uri) {
		Rumor known = this.table.get(uri);
		Rumor last = (known != null) ? known : this.table.gone().tombstoneOf(uri);
		if (known == null || known.status() == MemberStatus.LEFT) {
			start(uri, MemberStatus.ALIVE, (last != null) ? last.incarnation() + 1 : 1, null,
					Evidence.own(Cause.REQUESTED));
		}
	}

	/** Restricts the members, and forgets the others; the reference, all rumors. */
	void allow(Collection<MemberUri> uris) {
		this.table.allow(uris);
		this.dissemination.forgetAll((rumor) -> this.table.isReference() || this.table.isStranger(rumor.uri()));
	}

}
