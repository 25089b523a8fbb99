package io.membership.swim;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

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
import io.membership.message.TarantoolMode;
import io.membership.message.ViewDigest;
import io.membership.support.Sample;

/**
 * Holds the state of all known members. This is the only class that applies rumors to the
 * member list and publishes the resulting changes.
 * <p>
 * A rumor about a new incarnation can lack the payload or the boot id. This happens if
 * the sender added the member by URI, suspected it, had no room in the packet, or has no
 * extensions. The application then keeps seeing the previous values, but this node does
 * not gossip them as part of the new incarnation. The missing values are accepted
 * whenever they arrive.
 */
final class MemberTable {

	/**
	 * The memory limit for evidence. Beyond it, the names of suspecting members are not
	 * stored.
	 */
	private static final int MOST_BYTES_OF_EVIDENCE = 2 << 20;

	/**
	 * The shared memory budget for payloads that are larger than this node's packets.
	 */
	private static final int SPARE_BYTES = 4 << 20;

	private final Scheduler scheduler;

	private final EventSink events;

	private final Supplier<MembershipOptions> options;

	private final MemberStore members;

	private final SharedSupplements supplements = new SharedSupplements();

	/** One entry for each member with the status SUSPECT, oldest first. */
	private final Map<MemberUri, Suspicion> suspicions = new LinkedHashMap<>();

	private final Function<MemberUri, Suspicion> newSuspicion;

	private final Map<MemberUri, Notes> notes = new HashMap<>(0);

	private int bytesOfEvidence;

	private final Gone gone;

	private final Witnesses witnesses;

	private final Listener listener;

	/** The allow list. An empty set allows all members. */
	private Set<MemberUri> allowed = Set.of();

	private MemberUri self;

	MemberTable(Scheduler scheduler, AddressResolver resolver, EventSink events, Supplier<MembershipOptions> options,
			Clock clock, MemberStore members, MemberUri self, Listener listener, Suspicion.Listener suspicionListener) {
		this.scheduler = scheduler;
		this.events = events;
		this.options = options;
		this.newSuspicion = (suspect) -> new Suspicion(scheduler, resolver, options, clock, this, suspect,
				suspicionListener);
		this.gone = new Gone(scheduler::nanoTime);
		this.witnesses = new Witnesses(resolver, this);
		this.listener = listener;
		this.members = members;
		this.self = self;
	}

	/**
	 * Returns whether all extensions are disabled, so that this node must behave exactly
	 * like Tarantool. Every rule that deviates from Tarantool has to check this method.
	 */
	boolean isReference() {
		return TarantoolMode.isEnabled(this.options.get());
	}

	/** Returns the state of the local member. */
	Rumor self() {
		Rumor known = get(this.self);
		if (known == null) {
			throw new IllegalStateException("The local member is missing from the member table");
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

	/**
	 * Changes this node's URI. The caller must then {@linkplain #adopt apply} a rumor
	 * with the new URI.
	 */
	void renameSelf(MemberUri uri) {
		this.self = uri;
	}

	/** Returns the state of a member, or {@code null} for a non-member. */
	@Nullable Rumor get(@Nullable MemberUri uri) {
		int place = (uri != null) ? this.members.find(uri) : MemberStore.ABSENT;
		return (place != MemberStore.ABSENT) ? this.members.at(place) : null;
	}

	/** Returns whether a URI belongs to a member with the given status. */
	boolean is(MemberUri uri, MemberStatus status) {
		Rumor known = get(uri);
		return known != null && known.status() == status;
	}

	/** Returns whether a member is alive or suspect, and therefore expected to answer. */
	boolean isLiving(MemberUri uri) {
		Rumor known = get(uri);
		return known != null && !known.isGone();
	}

	/** Returns whether a URI is absent from the member list. */
	boolean isStranger(MemberUri uri) {
		return get(uri) == null;
	}

	int size() {
		return this.members.size();
	}

	/** Returns the digest of the member list, see {@link ViewDigest}. */
	long digest() {
		return this.members.digest();
	}

	/** Returns the states of all members, in no particular order. */
	Stream<Rumor> all() {
		return IntStream.range(0, this.members.size()).mapToObj(this.members::at);
	}

	/** Calls an action with the state of each member, in no particular order. */
	void forEach(Consumer<Rumor> action) {
		for (int place = 0; place < this.members.size(); place++) {
			action.accept(this.members.at(place));
		}
	}

	/** Returns the current suspicions, oldest first. */
	List<Suspicion> suspicions() {
		return this.suspicions.isEmpty() ? List.of() : List.copyOf(this.suspicions.values());
	}

	@Nullable Suspicion suspicionOf(MemberUri uri) {
		return this.suspicions.get(uri);
	}

	Witnesses witnesses() {
		return this.witnesses;
	}

	/**
	 * Returns the members that are dead, non-decryptable or left, and the tombstones.
	 */
	Gone gone() {
		return this.gone;
	}

	/**
	 * Returns when this node marked a member dead, or {@code null} if the member is not
	 * dead.
	 */
	@Nullable Long deadSince(MemberUri uri) {
		return is(uri, MemberStatus.DEAD) ? this.gone.since(uri) : null;
	}

	/**
	 * Returns whether a member departed so long ago that other members may have reaped
	 * it.
	 */
	boolean mayBeForgotten(MemberUri uri) {
		return this.gone.mayBeGoneFor(uri, this.options.get().forgetAfter());
	}

	/** Returns the members that have left gracefully since the given time. */
	List<Rumor> leftSince(long nanos) {
		return this.gone.members()
			.filter((trace) -> trace.nanos() - nanos >= 0)
			.map((trace) -> get(trace.last().uri()))
			.filter((known) -> known != null && known.status() == MemberStatus.LEFT)
			.toList();
	}

	/** Returns a member's flags, which the caller must not modify. */
	Notes notes(@Nullable MemberUri uri) {
		return this.notes.getOrDefault(uri, Notes.BLANK);
	}

	/**
	 * Returns the members that have flags matching a condition, in no particular order.
	 */
	List<MemberUri> noted(Predicate<Notes> condition) {
		return this.notes.keySet().stream().filter((uri) -> condition.test(notes(uri))).toList();
	}

	/** Updates a member's flags. Does nothing for a non-member. */
	void note(MemberUri uri, Consumer<Notes> change) {
		if (get(uri) != null) {
			this.notes.compute(uri, (member, before) -> {
				Notes after = (before != null) ? before : new Notes();
				change.accept(after);
				return after.isBlank() ? null : after;
			});
		}
	}

	/**
	 * Clears a member's stale flag, because the member responded or another node gossiped
	 * about it.
	 */
	void confirm(MemberUri uri) {
		if (!isTold(uri)) {
			note(uri, (notes) -> notes.setStale(false));
		}
	}

	/**
	 * Returns whether this node may gossip about a member, which requires that its state
	 * is not stale.
	 */
	boolean isTold(MemberUri uri) {
		return !notes(uri).isStale();
	}

	/**
	 * Returns the state to send to a member about itself, so that the member can refute
	 * it. A member with a tombstone is reported as dead.
	 */
	@Nullable Rumor opinionOf(MemberUri uri) {
		Rumor known = get(uri);
		Rumor last = (known == null) ? this.gone.tombstoneOf(uri) : null;
		return (last != null) ? last.as(MemberStatus.DEAD) : known;
	}

	/** Returns the alive and suspect members in hash order. */
	Ring ring() {
		return this.members.ring();
	}

	/** Returns the number of alive members. */
	int alive() {
		return this.members.alive();
	}

	/** Returns whether any member other than this node is alive. */
	boolean hasCompany() {
		return alive() > (is(this.self, MemberStatus.ALIVE) ? 1 : 0);
	}

	/**
	 * Returns a member's state for gossip, without a payload or boot id that belongs to
	 * an earlier incarnation.
	 */
	Rumor toTell(Rumor known) {
		Notes notes = isReference() ? Notes.BLANK : notes(known.uri());
		Rumor told = notes.isPayloadUntold() ? known.withoutPayload() : known;
		return notes.isBootIdUntold() ? told.withBootId(Supplement.UNKNOWN) : told;
	}

	/** Returns a snapshot of the states that this node may gossip, for anti-entropy. */
	ViewDigest told() {
		return new ViewDigest(all().filter((known) -> isTold(known.uri())).map(this::toTell));
	}

	/**
	 * Returns a random sample of the members, which is valid until the table changes.
	 */
	Sample<Rumor> sample() {
		return new Sample<>(this.scheduler.random(), this.members.size(), this.members::at);
	}

	/** Returns the members that match a condition, in random order. */
	List<MemberUri> shuffled(Predicate<Rumor> condition) {
		return sample().some(size(), condition).stream().map(Rumor::uri).toList();
	}

	/**
	 * Returns whether a rumor's payload fits into the memory budget for oversized
	 * payloads.
	 */
	boolean hasRoomForPayload(Rumor rumor) {
		int more = MemberStore.excessOf(rumor) - MemberStore.excessOf(get(rumor.uri()));
		return more <= 0 || this.members.excess() + more <= SPARE_BYTES;
	}

	/**
	 * Applies a rumor if it supersedes the known state of the member.
	 * @return whether the rumor should be gossiped
	 */
	boolean adopt(Rumor rumor, Evidence evidence) {
		Rumor before = get(rumor.uri());
		if (before != null && !rumor.isNewsTo(before)) {
			return !isReference() && rumor.incarnation() == before.incarnation() && complete(before, rumor, evidence);
		}
		if (before == null && !isSelf(rumor.uri()) && this.gone.refuses(rumor)) {
			return false;
		}
		if (!isSelf(rumor.uri()) && !tolerates(rumor)) {
			boolean wasMember = remove(rumor.uri(), Evidence.own(Cause.NOT_ALLOWED));
			if (!isReference()) {
				this.gone.bury(rumor);
			}
			return wasMember;
		}
		Rumor known = this.events.intern(rumor.asKnownAfter(before, this.supplements));
		Evidence why = explain(rumor, before, evidence);
		int place = this.members.put(known);
		this.members.touch(place, this.scheduler.nowMicros());
		if (before != null && rumor.incarnation() > before.incarnation()) {
			preferAnnouncedAbilities(place, rumor, before);
		}
		takeNotes(rumor, before, why);
		this.listener.believed(known);
		if (known.status() == MemberStatus.SUSPECT) {
			this.suspicions.computeIfAbsent(known.uri(), this.newSuspicion).begin(rumor.supplement());
		}
		else {
			endSuspicion(known.uri());
		}
		this.gone.believed(known, before != null);
		changed(before, sighting(place), why);
		return true;
	}

	/**
	 * Fills in the missing payload or boot id of a known incarnation, even if the rumor's
	 * status is outdated.
	 * @return whether the rumor should be gossiped
	 */
	private boolean complete(Rumor before, Rumor rumor, Evidence evidence) {
		Notes notes = notes(before.uri());
		boolean tellsPayload = rumor.payload() != null && notes.isPayloadUntold();
		boolean tellsBootId = hasBootId(rumor) && (!hasBootId(before) || notes.isBootIdUntold());
		if (!tellsPayload && !tellsBootId) {
			return false;
		}
		Rumor known = tellsPayload ? before.withPayload(rumor.payload()) : before;
		if (tellsBootId) {
			known = known.with(rumor.supplement()).withBootId(rumor.bootId()).asKnownAfter(before, this.supplements);
		}
		int place = this.members.put(this.events.intern(known));
		if (tellsBootId) {
			preferAnnouncedAbilities(place, rumor, before);
		}
		Evidence why = (tellsBootId && isRestart(rumor, before, evidence)) ? evidence.afterRestart() : evidence;
		takeNotes(rumor, before, why);
		changed(before, sighting(place), why);
		return rumor.status() == before.status() && (why.restarted() || known.payload() != before.payload());
	}

	/**
	 * Discards the capabilities from a direct exchange if the member has announced its
	 * capabilities since then. Without a boot id only a changed announcement counts,
	 * because members keep relaying the old announcement after a Tarantool node has taken
	 * over the URI.
	 */
	private void preferAnnouncedAbilities(int place, Rumor rumor, Rumor before) {
		int announced = rumor.supplement().abilities();
		if (announced != Supplement.UNKNOWN && (hasBootId(rumor) || announced != before.supplement().abilities())) {
			this.members.setContact(place, this.members.contact(place).withAbilities(Supplement.UNKNOWN));
		}
	}

	/**
	 * Adds local knowledge to the evidence for a rumor: the suspecting members, and
	 * whether the rumor is a refutation or a restart. A member that restarts, or returns
	 * after leaving gracefully, does not count as refuting.
	 */
	private Evidence explain(Rumor rumor, @Nullable Rumor before, Evidence evidence) {
		Evidence why = evidence;
		if (before != null && rumor.status() != MemberStatus.SUSPECT) {
			boolean wasAccused = !before.isAlive() && before.status() != MemberStatus.LEFT;
			why = isRestart(rumor, before, why) ? why.afterRestart()
					: (wasAccused && rumor.isAlive() && isHearsay(why)) ? why.because(Cause.REFUTATION) : why;
			Suspicion suspicion = suspicionOf(rumor.uri());
			if (suspicion != null) {
				why = why.accusedBy(suspicion.accusers(), suspicion.refused()).after(suspicion.age());
			}
		}
		return why.accusedBy(rumor.supplement().accusers(), rumor.supplement().refused());
	}

	private static boolean isRestart(Rumor rumor, Rumor before, Evidence evidence) {
		return isHearsay(evidence) && hasBootId(before) && hasBootId(rumor) && rumor.bootId() != before.bootId();
	}

	private static boolean isHearsay(Evidence evidence) {
		return evidence.cause() == Cause.RUMOR || evidence.cause() == Cause.SYNC;
	}

	private static boolean hasBootId(@Nullable Rumor rumor) {
		return rumor != null && rumor.bootId() != Supplement.UNKNOWN;
	}

	/**
	 * Records which fields a rumor lacks. Also stores the evidence if the member's status
	 * changed or the member restarted.
	 */
	private void takeNotes(Rumor rumor, @Nullable Rumor before, Evidence why) {
		boolean isFirst = before == null || rumor.incarnation() > before.incarnation();
		MemberStatus previous = (before != null) ? before.status() : MemberStatus.ALIVE;
		note(rumor.uri(), (notes) -> {
			notes.setSevered(notes.isSevered() && !isFirst);
			notes.setPayloadUntold(rumor.payload() == null && (notes.isPayloadUntold() || isFirst));
			notes.setBootIdUntold(!hasBootId(rumor) && (notes.isBootIdUntold() || (isFirst && hasBootId(before))));
			if (why.restarted() || (rumor.isNewsTo(before) && rumor.status() != previous)) {
				int ofOthers = this.bytesOfEvidence - bytesOf(notes.evidence());
				boolean fits = ofOthers + bytesOf(why) <= MOST_BYTES_OF_EVIDENCE;
				notes.setEvidence(fits ? why : Evidence.reported(why.cause(), why.reporter()));
				this.bytesOfEvidence = ofOthers + bytesOf(notes.evidence());
			}
		});
	}

	private static int bytesOf(@Nullable Evidence evidence) {
		return (evidence != null) ? Rumor.bytesOf(evidence.accusers()) + Rumor.bytesOf(evidence.refused()) : 0;
	}

	private void endSuspicion(MemberUri uri) {
		Suspicion over = this.suspicions.remove(uri);
		if (over != null) {
			over.end();
		}
	}

	/** Removes the extension fields and capabilities of all members. */
	void forgetSupplements() {
		for (int place = 0; place < this.members.size(); place++) {
			this.members.put(this.events.intern(this.members.at(place).with(Supplement.NONE)));
			this.members.setContact(place, this.members.contact(place).withAbilities(Supplement.UNKNOWN));
		}
	}

	/** Returns the measurements from direct exchanges with a member. */
	Contact contact(MemberUri uri) {
		int place = this.members.find(uri);
		return (place != MemberStore.ABSENT) ? this.members.contact(place) : Contact.NONE;
	}

	/**
	 * Returns a member's capabilities, or {@link Supplement#UNKNOWN}. The result of a
	 * direct exchange takes precedence over a gossiped announcement.
	 */
	int abilities(MemberUri uri) {
		int told = contact(uri).abilities();
		Rumor known = (told == Supplement.UNKNOWN) ? get(uri) : null;
		return (known != null) ? known.supplement().abilities() : told;
	}

	/**
	 * Stores the capabilities that a member reported directly. Does nothing for a
	 * non-member.
	 */
	void learn(MemberUri uri, int abilities) {
		if (learn(uri, (contact) -> contact.withAbilities(abilities))) {
			this.listener.memberChanged();
		}
	}

	/** Updates a member's measurements, and returns whether the member is known. */
	boolean learn(MemberUri uri, UnaryOperator<Contact> lesson) {
		int place = this.members.find(uri);
		if (place != MemberStore.ABSENT) {
			this.members.setContact(place, lesson.apply(this.members.contact(place)));
		}
		return place != MemberStore.ABSENT;
	}

	/**
	 * Records that a member answered a probe.
	 * @param clockDelta how far the member's clock is ahead, or {@code null} if the ACK
	 * has no timestamp
	 * @param roundTrip the round-trip time, or {@code null} if it could not be measured
	 */
	void noteSignOfLife(MemberUri uri, @Nullable Duration clockDelta, @Nullable Duration roundTrip) {
		confirm(uri);
		this.listener.answered(uri);
		if (notes(uri).isSevered()) {
			note(uri, (notes) -> notes.setSevered(false));
		}
		int place = this.members.find(uri);
		if (place != MemberStore.ABSENT) {
			this.members.setContact(place, this.members.contact(place).with(clockDelta, roundTrip));
			Suspicion suspicion = suspicionOf(uri);
			if (suspicion != null) {
				suspicion.renew();
			}
			this.members.touch(place, this.scheduler.nowMicros());
			this.events.show(sighting(place));
		}
	}

	private Sighting sighting(int place) {
		Rumor known = this.members.at(place);
		return new Sighting(known, this.members.timestampMicros(place), this.members.contact(place),
				notes(known.uri()).evidence());
	}

	/** Removes a member other than this node, and returns whether it was removed. */
	boolean remove(MemberUri uri, Evidence evidence) {
		int place = this.members.find(uri);
		if (isSelf(uri) || place == MemberStore.ABSENT) {
			return false;
		}
		Sighting last = sighting(place);
		this.members.remove(place);
		endSuspicion(uri);
		this.gone.forget(uri);
		this.notes.remove(uri);
		this.bytesOfEvidence -= bytesOf(last.evidence());
		this.events.hide(uri);
		this.events.changed(() -> new MemberRemovedEvent(last.toMember(), evidence));
		this.listener.memberChanged();
		return true;
	}

	/**
	 * Sets the allow list and removes the members that are not on it. An empty list
	 * allows all members.
	 */
	void allow(Collection<MemberUri> uris) {
		this.allowed = Set.copyOf(uris);
		List<MemberUri> others = all().map(Rumor::uri).filter((uri) -> !isAllowed(uri)).toList();
		others.forEach((uri) -> remove(uri, Evidence.own(Cause.NOT_ALLOWED)));
	}

	boolean isRestricted() {
		return !this.allowed.isEmpty();
	}

	boolean isAllowed(MemberUri uri) {
		return !isRestricted() || this.allowed.contains(uri);
	}

	/**
	 * Returns whether the allow list permits a state. A member that is not on the list is
	 * kept only while it is alive or non-decryptable.
	 */
	boolean tolerates(Rumor rumor) {
		return isAllowed(rumor.uri()) || rumor.isAlive() || rumor.status() == MemberStatus.NON_DECRYPTABLE;
	}

	/** Publishes a member's new state, and emits an event for each difference. */
	private void changed(@Nullable Rumor before, Sighting after, Evidence why) {
		Rumor known = after.known();
		MemberStatus previous = (before != null) ? before.status() : null;
		this.events.show(after);
		if (previous != known.status()) {
			this.events.observer().statusChanged(previous, known.status());
			this.events.changed(() -> new MemberStatusChangedEvent(after.toMember(), previous, why));
		}
		if (before != null && hasOtherContent(before, known)) {
			this.events.changed(() -> new MemberPayloadChangedEvent(after.toMember(), before.content(), why));
		}
		else if (before != null && previous == known.status() && (known.isNewsTo(before) || why.restarted())) {
			this.events.changed(() -> new MemberIncarnationChangedEvent(after.toMember(), before.incarnation(), why));
		}
		this.listener.memberChanged();
	}

	/**
	 * Returns whether two payloads differ. They are decoded only if their bytes differ
	 * and their hashes are equal.
	 */
	private static boolean hasOtherContent(Rumor before, Rumor after) {
		return !Objects.equals(before.payload(), after.payload())
				&& (Payload.hashOf(before.payload()) != Payload.hashOf(after.payload())
						|| !before.content().equals(after.content()));
	}

	/**
	 * Receives notifications of changes to the table. The table calls the listener in the
	 * middle of an update, so the listener must not change the table.
	 */
	interface Listener {

		/**
		 * Called after the table has stored a newer status or incarnation, and before it
		 * publishes the change.
		 */
		void believed(Rumor known);

		/**
		 * Called after a member was added, updated or removed. An ACK alone is not an
		 * update.
		 */
		void memberChanged();

		/** Called when a member has answered a ping from this node. */
		void answered(MemberUri target);

	}

}
