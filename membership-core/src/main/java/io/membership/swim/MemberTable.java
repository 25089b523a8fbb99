package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberIncarnationChangedEvent;
import io.membership.MemberPayloadChangedEvent;
import io.membership.MemberRemovedEvent;
import io.membership.MemberStatus;
import io.membership.MemberStatusChangedEvent;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Payload;
import io.membership.message.Rumor;
import io.membership.message.SharedSupplements;
import io.membership.message.Supplement;
import org.jspecify.annotations.Nullable;

/**
 * All known members; the one place where a rumor is compared with what is known, and
 * where a change becomes visible to the outside.
 */
final class MemberTable {

	private final Environment environment;

	private final ChangeLog log;

	private final MemberStore members = new MemberStore();

	private final SharedSupplements supplements = new SharedSupplements();

	private final Suspicions suspicions = new Suspicions((uri) -> get(uri) != null);

	private final LastEvidence evidence = new LastEvidence();

	private final Gone gone = new Gone();

	private final Unreadable unreadable = new Unreadable();

	private final Tombstones tombstones = new Tombstones();

	private final LateNews lateNews = new LateNews();

	private final Untold untold = new Untold();

	/** Of whom this node has not heard since it began to doubt what it knows. */
	private final Set<MemberUri> doubted = new HashSet<>(0);

	private Consumer<MemberUri> whenChanged = (uri) -> {
	};

	private BiConsumer<MemberUri, @Nullable MemberUri> onDoubt = (uri, reporter) -> {
	};

	private final Admission admission;

	private final AddressValidation addresses;

	private MemberUri self;

	private final Supplier<MembershipOptions> options;

	MemberTable(Environment environment, Supplier<MembershipOptions> options, Clock clock, MemberUri self) {
		this.options = options;
		this.environment = environment;
		this.log = new ChangeLog(environment::nanoTime);
		this.admission = new Admission(environment, clock);
		this.addresses = new AddressValidation(environment, clock, this, this.members);
		this.self = self;
	}

	/**
	 * Sets who is told of members that came, went, or said something new of themselves;
	 * not of those who only answered.
	 */
	void whenChanged(Consumer<MemberUri> listener) {
		this.whenChanged = listener;
	}

	/** Sets who is told that somebody takes one who has a tombstone here for alive. */
	void whenDoubted(BiConsumer<MemberUri, @Nullable MemberUri> listener) {
		this.onDoubt = listener;
	}

	/**
	 * Whether this node has no extensions. Then it believes, says and sends what the
	 * reference does, and every rule that knows better has to ask here.
	 */
	boolean isReference() {
		return this.options.get().extensions().isEmpty();
	}

	/** Returns what this node knows of itself. */
	Rumor self() {
		Rumor known = get(this.self);
		if (known == null) {
			throw new IllegalStateException("This node is not in its own table");
		}
		return known;
	}

	/** Returns this node's own URI. */
	MemberUri selfUri() {
		return this.self;
	}

	boolean isSelf(@Nullable MemberUri uri) {
		return this.self.equals(uri);
	}

	/** Makes another URI this node's own; it must be adopted next. */
	void renameSelf(MemberUri uri) {
		this.self = uri;
	}

	/** Returns what is known of a member. */
	@Nullable Rumor get(@Nullable MemberUri uri) {
		int place = (uri != null) ? this.members.find(uri) : UriIndex.ABSENT;
		return (place != UriIndex.ABSENT) ? this.members.at(place) : null;
	}

	int size() {
		return this.members.size();
	}

	/** Returns this view in one number, see {@link ViewDigest}. */
	long digest() {
		return this.members.digest();
	}

	/** Returns what is known of each member, in no order. */
	Stream<Rumor> all() {
		return IntStream.range(0, this.members.size()).mapToObj(this.members::at);
	}

	/** Passes on what is known of each member, in no order. */
	void forEach(Consumer<Rumor> action) {
		for (int place = 0; place < this.members.size(); place++) {
			action.accept(this.members.at(place));
		}
	}

	/** Returns what is written down of changes. */
	ChangeLog log() {
		return this.log;
	}

	/** Returns who is suspected at the moment. */
	Suspicions suspicions() {
		return this.suspicions;
	}

	/** Returns who is dead, non-decryptable or left at the moment. */
	Gone gone() {
		return this.gone;
	}

	/** Returns since when a member is dead for this node, {@code null} if it is not. */
	@Nullable Long deadSince(MemberUri uri) {
		Rumor known = get(uri);
		return (known != null && known.status() == MemberStatus.DEAD) ? this.gone.since(uri) : null;
	}

	/** Returns what is known of those who left since some time. */
	List<Rumor> leftSince(long nanos) {
		return this.gone.since(nanos)
			.map(this::get)
			.filter((known) -> known != null && known.status() == MemberStatus.LEFT)
			.toList();
	}

	/** Returns from whom something came that could not be read. */
	Unreadable unreadable() {
		return this.unreadable;
	}

	/** Returns of whom this node believed something new lately. */
	LateNews lateNews() {
		return this.lateNews;
	}

	/** Returns the way out for messages, which knows who may be sent how much. */
	AddressValidation addresses() {
		return this.addresses;
	}

	/** Returns who may be a member at all. */
	Admission admission() {
		return this.admission;
	}

	/** Returns what is left of those that are no members any more. */
	Tombstones tombstones() {
		return this.tombstones;
	}

	/** Doubts what is known of all others, see {@link Recollection}. */
	void doubtOthers() {
		forEach((known) -> this.doubted.add(known.uri()));
		this.doubted.remove(this.self);
	}

	/** Notes that somebody else spoke of a member, or that it gave a sign of life. */
	void confirm(MemberUri uri) {
		if (!this.doubted.isEmpty()) {
			this.doubted.remove(uri);
		}
	}

	/** Whether others may hear of a member from this node. */
	boolean isTold(MemberUri uri) {
		return this.doubted.isEmpty() || !this.doubted.contains(uri);
	}

	/** Returns what is known, if it is still true, of those who are doubted. */
	Stream<Rumor> doubted() {
		return all().filter((known) -> !isTold(known.uri()));
	}

	/**
	 * Returns what to tell somebody of itself: what is known of it, or that it is dead.
	 */
	@Nullable Rumor opinionOf(MemberUri uri) {
		Rumor known = get(uri);
		Rumor last = (known == null) ? this.tombstones.of(uri) : null;
		return (last != null) ? new Rumor(uri, MemberStatus.DEAD, last.incarnation(), null, 0) : known;
	}

	/** Returns those who are alive or suspect in their common order. */
	Ring ring() {
		return this.members.ring();
	}

	/** Returns how many members are alive. */
	int alive() {
		return this.members.alive();
	}

	/** Whether anybody else is alive. */
	boolean hasCompany() {
		Rumor known = get(this.self);
		return this.members.alive() > ((known != null && known.isAlive()) ? 1 : 0);
	}

	/** Returns what to tell others of a member that is known. */
	Rumor toTell(Rumor known) {
		return isReference() ? known : this.untold.toTell(known);
	}

	/** Draws members at random, until the table changes. */
	Sample<Rumor> sample() {
		return new Sample<>(this.environment.random(), this.members.size(), this.members::at);
	}

	/** Returns those members that fit, in random order. */
	List<MemberUri> shuffled(Predicate<Rumor> condition) {
		List<MemberUri> uris = new ArrayList<>();
		sample().forEachRemaining((known) -> {
			if (condition.test(known)) {
				uris.add(known.uri());
			}
		});
		return uris;
	}

	/**
	 * Returns a rumor without its payload if there is no room for that; it is news
	 * whenever it comes again, see {@link Untold}.
	 */
	Rumor affordable(Rumor rumor) {
		int excess = MemberStore.excessOf(rumor);
		int more = (excess > 0) ? excess - MemberStore.excessOf(get(rumor.uri())) : 0;
		return (more <= 0 || this.admission.admitsPayload(rumor, this.members.excess() + more)) ? rumor
				: rumor.withoutPayload();
	}

	/**
	 * Believes a rumor if it is newer than what is known.
	 * @return whether it was believed
	 */
	boolean adopt(Rumor rumor, Evidence evidence) {
		int place = this.members.find(rumor.uri());
		Rumor before = (place != UriIndex.ABSENT) ? this.members.at(place) : null;
		if (before != null
				&& !Rumor.supersedes(rumor.status(), rumor.incarnation(), before.status(), before.incarnation())) {
			return !isReference() && complete(place, rumor, evidence);
		}
		if (before == null && !isSelf(rumor.uri()) && this.tombstones.refuse(rumor, this.environment.nanoTime())) {
			if (rumor.status().compareTo(MemberStatus.DEAD) < 0) {
				this.onDoubt.accept(rumor.uri(), evidence.reporter());
			}
			return false;
		}
		if (!isSelf(rumor.uri()) && !this.admission.tolerates(rumor)) {
			if (!isReference()) {
				this.tombstones.add(rumor, this.environment.nanoTime());
			}
			return before != null && remove(before.uri(), Evidence.own(Cause.NOT_ALLOWED));
		}
		if (before == null && !isSelf(rumor.uri()) && !makeRoomFor(rumor, evidence)) {
			return false;
		}
		Rumor known = this.environment.intern(rumor.asKnownAfter(before, this.supplements));
		if (before == null) {
			place = this.members.add(known);
			this.tombstones.remove(known.uri());
		}
		else {
			this.members.replace(place, known);
		}
		this.untold.believed(rumor, before);
		if (before == null || known.isAlive()) {
			this.addresses.believed(known);
		}
		this.lateNews.add(known.uri(), this.environment.nanoTime());
		this.members.touch(place, this.environment.nowMicros());
		Evidence complete = LastEvidence.complete(evidence, rumor, before, this.suspicions.of(known.uri()),
				this.environment.nanoTime());
		this.evidence.keep(known, before, complete);
		suspectOrNot(known, rumor.supplement());
		missOrNot(known, before != null);
		Sighting after = sighting(place);
		this.environment.show(after);
		publishDifference(before, after, complete);
		this.whenChanged.accept(known.uri());
		return true;
	}

	/**
	 * Takes what was missing of an incarnation that is known, whatever else is known by
	 * now; returns whether the rumor is worth passing on.
	 */
	@SuppressWarnings("ReferenceEquality") // What is equal may still have been missing
	private boolean complete(int place, Rumor rumor, Evidence evidence) {
		Rumor before = this.members.at(place);
		Rumor complete = this.untold.complete(before, rumor);
		if (complete == before) {
			return false;
		}
		Rumor known = this.environment.intern(complete);
		this.untold.believed(rumor, before);
		this.members.replace(place, known);
		boolean restarted = LastEvidence.isOfAnotherProcess(evidence, known, before);
		Evidence why = restarted ? evidence.afterRestart() : evidence;
		this.evidence.keep(known, before, why);
		Sighting after = sighting(place);
		this.environment.show(after);
		if (restarted || hasOtherContent(before, known)) {
			publishDifference(before, after, why);
		}
		this.whenChanged.accept(known.uri());
		return rumor.status() == before.status() && (restarted || complete.payload() != before.payload());
	}

	/**
	 * Whoever is gone makes room for whoever is not, seeds last; returns whether there is
	 * room. Who goes without a place here leaves a tombstone, or old rumors would revive
	 * it.
	 */
	private boolean makeRoomFor(Rumor stranger, Evidence evidence) {
		boolean isGone = stranger.status().compareTo(MemberStatus.DEAD) >= 0;
		while (!this.admission.hasRoom(size()) && !this.admission.isWanted(stranger, evidence)) {
			Rumor last = isGone ? null : get(longestGone());
			if (last == null) {
				this.admission.refuse(stranger);
				if (isGone) {
					this.tombstones.add(stranger, this.environment.nanoTime());
				}
				return false;
			}
			takeOut(this.members.find(last.uri()), Evidence.own(Cause.DISPLACED));
			this.tombstones.add(last, this.environment.nanoTime());
		}
		return true;
	}

	private @Nullable MemberUri longestGone() {
		MemberUri longest = this.gone.longest((uri) -> !isSelf(uri) && !this.admission.isSeed(uri));
		return (longest != null) ? longest : this.gone.longest((uri) -> !isSelf(uri));
	}

	private void suspectOrNot(Rumor known, Supplement accusation) {
		if (known.status() == MemberStatus.SUSPECT) {
			this.suspicions.begin(known.uri(), this.environment.nanoTime(), accusation);
		}
		else {
			this.suspicions.end(known.uri());
		}
	}

	private void missOrNot(Rumor known, boolean wasKnown) {
		if (known.status().compareTo(MemberStatus.DEAD) >= 0) {
			this.gone.begin(known.uri(), wasKnown, this.environment.nanoTime());
			this.admission.reconsider(size(), this.gone.size());
		}
		else {
			this.gone.lives(known.uri(), wasKnown, this.environment.nanoTime());
		}
	}

	/**
	 * Adds to a suspicion who else accuses the suspect.
	 * @return the suspicion with all accusers, or {@code null} if there is nothing new
	 */
	@Nullable Suspicion confirm(MemberUri suspect, Supplement accusation) {
		return this.suspicions.confirm(suspect, this.environment.nanoTime(), accusation);
	}

	/** Forgets what members said beyond the reference. */
	void forgetSupplements() {
		for (int place = 0; place < this.members.size(); place++) {
			this.members.replace(place, this.environment.intern(this.members.at(place).with(Supplement.NONE)));
			this.members.setContact(place, this.members.contact(place).withAbilities(Supplement.UNKNOWN));
		}
	}

	/** Returns what was learned by talking to a member. */
	Contact contact(MemberUri uri) {
		int place = this.members.find(uri);
		return (place != UriIndex.ABSENT) ? this.members.contact(place) : Contact.NONE;
	}

	/**
	 * Returns what a member understands beyond the reference, as it told this node or
	 * else others, or {@link Supplement#UNKNOWN}.
	 */
	int abilities(MemberUri uri) {
		int place = this.members.find(uri);
		if (place == UriIndex.ABSENT) {
			return Supplement.UNKNOWN;
		}
		int told = this.members.contact(place).abilities();
		return (told != Supplement.UNKNOWN) ? told : this.members.at(place).supplement().abilities();
	}

	/** Notes what somebody told this node that it understands, if it is a member. */
	void learn(MemberUri uri, int abilities) {
		int place = this.members.find(uri);
		if (place != UriIndex.ABSENT) {
			this.members.setContact(place, this.members.contact(place).withAbilities(abilities));
			this.whenChanged.accept(uri);
		}
	}

	/** Notes that somebody, if it is a member, answered one of two PINGs. */
	void answeredWithin(MemberUri uri, Duration elapsed) {
		int place = this.members.find(uri);
		if (place != UriIndex.ABSENT) {
			this.members.setContact(place, this.members.contact(place).answeredWithin(elapsed));
		}
	}

	/**
	 * Notes that somebody answered a probe, if it is a member.
	 * @param clockDelta how far its clock is ahead, or {@code null} if it did not say
	 * @param roundTrip how long that took, or {@code null} if nobody can tell
	 */
	void heardFrom(MemberUri uri, @Nullable Duration clockDelta, @Nullable Duration roundTrip) {
		confirm(uri);
		int place = this.members.find(uri);
		if (place != UriIndex.ABSENT) {
			if (clockDelta != null || roundTrip != null) {
				this.members.setContact(place, this.members.contact(place).with(clockDelta, roundTrip));
			}
			this.suspicions.heardFrom(uri, this.environment.nanoTime());
			this.members.touch(place, this.environment.nowMicros());
			this.environment.show(sighting(place));
		}
	}

	private Sighting sighting(int place) {
		Rumor known = this.members.at(place);
		return new Sighting(known, this.members.timestampMicros(place), this.members.contact(place),
				this.evidence.of(known.uri()));
	}

	/** Forgets a member; this node itself stays. */
	boolean remove(MemberUri uri, Evidence evidence) {
		int place = this.members.find(uri);
		if (isSelf(uri) || place == UriIndex.ABSENT) {
			return false;
		}
		takeOut(place, evidence);
		this.admission.reconsider(size(), this.gone.size());
		return true;
	}

	private void takeOut(int place, Evidence evidence) {
		Sighting last = sighting(place);
		MemberUri uri = last.known().uri();
		this.members.remove(place);
		this.suspicions.end(uri);
		this.gone.end(uri);
		this.evidence.forget(uri);
		this.unreadable.forget(uri);
		this.untold.forget(uri);
		confirm(uri);
		this.environment.hide(uri);
		this.log.removed(last.known(), evidence);
		this.environment.publish(() -> new MemberRemovedEvent(last.toMember(), evidence));
		this.whenChanged.accept(uri);
	}

	/** Restricts the table; an empty list allows everybody. */
	void allow(Collection<MemberUri> uris) {
		this.admission.allow(uris);
		List<MemberUri> others = all().map(Rumor::uri).filter((uri) -> !this.admission.isAllowed(uri)).toList();
		others.forEach((uri) -> remove(uri, Evidence.own(Cause.NOT_ALLOWED)));
	}

	private void publishDifference(@Nullable Rumor before, Sighting after, Evidence evidence) {
		if (before == null) {
			publishStatus(null, after, evidence);
			return;
		}
		boolean statusChanged = before.status() != after.known().status();
		boolean payloadChanged = hasOtherContent(before, after.known());
		if (statusChanged) {
			publishStatus(before.status(), after, evidence);
		}
		if (payloadChanged) {
			this.environment.publish(() -> new MemberPayloadChangedEvent(after.toMember(), before.content(), evidence));
		}
		if (!statusChanged && evidence.restarted()) {
			this.log.restarted(after.known(), evidence);
		}
		if (!statusChanged && !payloadChanged) {
			this.environment
				.publish(() -> new MemberIncarnationChangedEvent(after.toMember(), before.incarnation(), evidence));
		}
	}

	/** Decodes nothing where the bytes or their hashes tell. */
	private static boolean hasOtherContent(Rumor before, Rumor after) {
		return !Objects.equals(before.payload(), after.payload())
				&& (Payload.hashOf(before.payload()) != Payload.hashOf(after.payload())
						|| !before.content().equals(after.content()));
	}

	private void publishStatus(@Nullable MemberStatus previous, Sighting after, Evidence evidence) {
		Rumor known = after.known();
		this.log.changed(previous, known, evidence);
		this.environment.observer().statusChanged(previous, known.status());
		this.environment.publish(() -> new MemberStatusChangedEvent(after.toMember(), previous, evidence));
	}

}
