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
 * Processes received and locally created rumors (SWIM §4.2). A rumor that supersedes the
 * known state is applied to the member table and gossiped. A rumor about this node is
 * passed to {@link Self}, which refutes it if necessary.
 */
final class Rumors {

	/**
	 * A generous upper bound on how long a member can be unreachable before this node
	 * declares it dead.
	 */
	private static final Duration UNNOTICED = Duration.ofMinutes(1);

	private static final Duration GOODBYE_PAUSE = Duration.ofSeconds(1);

	/**
	 * Limits the queued rumors about members outside the allow list, which the size limit
	 * of the table does not cover.
	 */
	private static final int MOST_UNLISTED = 32;

	private final MemberTable table;

	private final Abilities abilities;

	private final Dissemination dissemination;

	private final Self self;

	private final DeathVerifier verifier;

	private final Hearsay hearsay;

	private final Admission admission;

	private final Clock.Timer goodbyes;

	/**
	 * The earliest time from which recently returned members may have missed LEFT rumors.
	 */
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

	/** Handles a rumor received from another node. */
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

	/** Applies a rumor. A rumor that reports a death must pass verification first. */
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

	/** Creates, applies and gossips a rumor that originates on this node. */
	void start(MemberUri about, MemberStatus status, long incarnation, @Nullable Payload payload, Evidence evidence) {
		int timeToLive = Dissemination.initialTimeToLive(this.table.size());
		Supplement supplement = this.table.isSelf(about) ? this.abilities.ownSupplement() : Supplement.NONE;
		spread(new Rumor(about, status, Math.min(incarnation, Rumor.MAX_INCARNATION), payload, timeToLive, supplement),
				evidence);
	}

	/** Applies a rumor if it supersedes the known state, and queues it for gossip. */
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

	/**
	 * Adds the witnesses of this node's suspicion to a DEAD rumor that has none. This
	 * applies only if the refusals are conclusive and this node's lifeline (idle TCP
	 * connection for crash detection) to the member broke.
	 */
	private Rumor witnessed(Rumor rumor) {
		boolean isWitness = rumor.status() == MemberStatus.DEAD && !Obituaries.isOne(rumor)
				&& this.table.notes(rumor.uri()).isSevered();
		Suspicion suspicion = isWitness ? this.table.suspicionOf(rumor.uri()) : null;
		return (suspicion != null && suspicion.isRefused())
				? rumor.with(Supplement.ofAccusers(suspicion.accusers(), suspicion.refused())) : rumor;
	}

	/**
	 * Returns whether a rumor adds witnesses to a queued DEAD rumor. Such a rumor is
	 * gossiped, because without witnesses other members would run a full probe of the
	 * dead member.
	 */
	private boolean addsWitnesses(Rumor rumor) {
		Dissemination.Pending told = Obituaries.isOne(rumor) ? this.dissemination.about(rumor.uri()) : null;
		return told != null && !Obituaries.isOne(told.rumor()) && !told.rumor().isNewsTo(rumor)
				&& told.rumor().isGone();
	}

	/**
	 * Returns whether to gossip a rumor without storing it. Tarantool does this for
	 * members outside its allow list.
	 */
	private boolean isOnlyPassedOn(Rumor rumor) {
		return this.table.isReference() && this.table.get(rumor.uri()) == null && !this.table.tolerates(rumor)
				&& this.dissemination.size() < MOST_UNLISTED;
	}

	/**
	 * Schedules the repetition of LEFT rumors for a member that has returned. The scan is
	 * rate-limited, so that one scan serves many returning members.
	 */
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
	 * Gossips a LEFT rumor again. Members that return from a partition have missed the
	 * rumor, and consider its subject dead. Anti-entropy does not correct this, because
	 * digests cover only alive and suspect members.
	 */
	private void repeatGoodbye(Rumor left) {
		if (this.dissemination.about(left.uri()) == null) {
			this.dissemination.add(left.withoutPayload());
		}
	}

	/**
	 * Adds the confirmations in a SUSPECT rumor to a known suspicion. The rumor is
	 * gossiped again if it names a new suspecting member that affects the timeout
	 * (Lifeguard §IV.B).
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
	 * Removes a member and any queued rumor about it. Otherwise this node would receive
	 * that rumor in its next ping to itself, and add the member again.
	 */
	void forget(MemberUri uri, Evidence evidence) {
		this.table.remove(uri, evidence);
		if (!this.table.isSelf(uri)) {
			this.dissemination.forget(this.dissemination.about(uri));
		}
	}

	/** Adds a member as alive without probing it, or revives a member that has left. */
	void add(MemberUri uri) {
		Rumor known = this.table.get(uri);
		Rumor last = (known != null) ? known : this.table.gone().tombstoneOf(uri);
		if (known == null || known.status() == MemberStatus.LEFT) {
			start(uri, MemberStatus.ALIVE, (last != null) ? last.incarnation() + 1 : 1, null,
					Evidence.own(Cause.REQUESTED));
		}
	}

	/**
	 * Sets the allow list, and drops the queued rumors about removed members. Tarantool
	 * mode drops all queued rumors.
	 */
	void allow(Collection<MemberUri> uris) {
		this.table.allow(uris);
		this.dissemination.forgetAll((rumor) -> this.table.isReference() || this.table.isStranger(rumor.uri()));
	}

}
