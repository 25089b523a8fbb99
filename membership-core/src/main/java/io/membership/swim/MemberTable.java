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
 * All known members; the one place where a rumor is compared with what is known, and
 * where a change becomes visible to the outside.
 * <p>
 * An incarnation may come in pieces: without a payload, or without the boot id, from one
 * who added the member, suspected it, had no room for more, or knows no more than the
 * reference. Readers see what the member had before, but nobody is told that it belongs
 * to the new incarnation, and what is untold is news whenever it comes.
 */
final class MemberTable {

	/** Beyond that, who accused a member is not kept. */
	private static final int MOST_BYTES_OF_EVIDENCE = 2 << 20;

	/** What payloads share that came in larger datagrams than this node sends. */
	private static final int SPARE_BYTES = 4 << 20;

	private final Scheduler scheduler;

	private final EventSink events;

	private final Supplier<MembershipOptions> options;

	private final MemberStore members;

	private final SharedSupplements supplements = new SharedSupplements();

	/** Of exactly the members with the status suspect, the oldest first. */
	private final Map<MemberUri, Suspicion> suspicions = new LinkedHashMap<>();

	private final Function<MemberUri, Suspicion> newSuspicion;

	private final Map<MemberUri, Notes> notes = new HashMap<>(0);

	private int bytesOfEvidence;

	private final Gone gone;

	private final Witnesses witnesses;

	private final Listener listener;

	/** Empty if everybody is. */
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
	 * Whether this node has no extensions. Then it believes, says and sends what the
	 * reference does, and every rule that knows better has to ask here.
	 */
	boolean isReference() {
		return TarantoolMode.isEnabled(this.options.get());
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
		int place = (uri != null) ? this.members.find(uri) : MemberStore.ABSENT;
		return (place != MemberStore.ABSENT) ? this.members.at(place) : null;
	}

	/** Whether somebody is a member with a status. */
	boolean is(MemberUri uri, MemberStatus status) {
		Rumor known = get(uri);
		return known != null && known.status() == status;
	}

	/** Returns whether a member is alive or suspect, and therefore expected to answer. */
	boolean isLiving(MemberUri uri) {
		Rumor known = get(uri);
		return known != null && !known.isGone();
	}

	/** Whether somebody is no member. */
	boolean isStranger(MemberUri uri) {
		return get(uri) == null;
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

	/** Returns who is suspected at the moment. */
	List<Suspicion> suspicions() {
		return this.suspicions.isEmpty() ? List.of() : List.copyOf(this.suspicions.values());
	}

	@Nullable Suspicion suspicionOf(MemberUri uri) {
		return this.suspicions.get(uri);
	}

	Witnesses witnesses() {
		return this.witnesses;
	}

	/** Returns who is dead, non-decryptable or left at the moment. */
	Gone gone() {
		return this.gone;
	}

	/** Returns since when a member is dead for this node, {@code null} if it is not. */
	@Nullable Long deadSince(MemberUri uri) {
		return is(uri, MemberStatus.DEAD) ? this.gone.since(uri) : null;
	}

	/** Returns whether a member is gone, and other members may have forgotten it. */
	boolean mayBeForgotten(MemberUri uri) {
		return this.gone.mayBeGoneFor(uri, this.options.get().forgetAfter());
	}

	/** Returns what is known of those who left since some time. */
	List<Rumor> leftSince(long nanos) {
		return this.gone.members()
			.filter((trace) -> trace.nanos() - nanos >= 0)
			.map((trace) -> get(trace.last().uri()))
			.filter((known) -> known != null && known.status() == MemberStatus.LEFT)
			.toList();
	}

	/** Returns what is rare about somebody, to be read only. */
	Notes notes(@Nullable MemberUri uri) {
		return this.notes.getOrDefault(uri, Notes.BLANK);
	}

	/** Returns the members whose notes say something, in no order. */
	List<MemberUri> noted(Predicate<Notes> condition) {
		return this.notes.keySet().stream().filter((uri) -> condition.test(notes(uri))).toList();
	}

	/** Changes what is rare about somebody, if it is a member. */
	void note(MemberUri uri, Consumer<Notes> change) {
		if (get(uri) != null) {
			this.notes.compute(uri, (member, before) -> {
				Notes after = (before != null) ? before : new Notes();
				change.accept(after);
				return after.isBlank() ? null : after;
			});
		}
	}

	/** Notes that somebody else spoke of a member, or that it gave a sign of life. */
	void confirm(MemberUri uri) {
		if (!isTold(uri)) {
			note(uri, (notes) -> notes.setStale(false));
		}
	}

	/** Whether others may hear of a member from this node. */
	boolean isTold(MemberUri uri) {
		return !notes(uri).isStale();
	}

	/**
	 * Returns what to tell somebody of itself: what is known of it, or that it is dead.
	 */
	@Nullable Rumor opinionOf(MemberUri uri) {
		Rumor known = get(uri);
		Rumor last = (known == null) ? this.gone.tombstoneOf(uri) : null;
		return (last != null) ? last.as(MemberStatus.DEAD) : known;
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
		return alive() > (is(this.self, MemberStatus.ALIVE) ? 1 : 0);
	}

	/** Returns what to tell others of a member that is known. */
	Rumor toTell(Rumor known) {
		Notes notes = isReference() ? Notes.BLANK : notes(known.uri());
		Rumor told = notes.isPayloadUntold() ? known.withoutPayload() : known;
		return notes.isBootIdUntold() ? told.withBootId(Supplement.UNKNOWN) : told;
	}

	/** Returns what is known now, as others may hear it. */
	ViewDigest told() {
		return new ViewDigest(all().filter((known) -> isTold(known.uri())).map(this::toTell));
	}

	/** Draws members at random, until the table changes. */
	Sample<Rumor> sample() {
		return new Sample<>(this.scheduler.random(), this.members.size(), this.members::at);
	}

	/** Returns those members that fit, in random order. */
	List<MemberUri> shuffled(Predicate<Rumor> condition) {
		return sample().some(size(), condition).stream().map(Rumor::uri).toList();
	}

	/** Whether a large payload fits beside those of all others. */
	boolean hasRoomForPayload(Rumor rumor) {
		int more = MemberStore.excessOf(rumor) - MemberStore.excessOf(get(rumor.uri()));
		return more <= 0 || this.members.excess() + more <= SPARE_BYTES;
	}

	/**
	 * Believes a rumor if it is newer than what is known.
	 * @return whether it was believed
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
	 * Takes what was untold of an incarnation that is known, whatever else is known by
	 * now; returns whether the rumor is worth passing on.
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
	 * Discards the abilities that a direct exchange showed, if the member has announced
	 * its abilities since. Without a boot id only a changed announcement counts, because
	 * members keep relaying the old one after a Tarantool node has taken over the URI.
	 */
	private void preferAnnouncedAbilities(int place, Rumor rumor, Rumor before) {
		int announced = rumor.supplement().abilities();
		if (announced != Supplement.UNKNOWN && (hasBootId(rumor) || announced != before.supplement().abilities())) {
			this.members.setContact(place, this.members.contact(place).withAbilities(Supplement.UNKNOWN));
		}
	}

	/**
	 * Adds to the evidence for a rumor what this node knows besides: who accused the
	 * member, and what became of that. Who restarted, or had left, contradicts nobody.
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

	/** Notes what a rumor left untold, and the evidence if somebody may ask for it. */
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

	/** Forgets what members said beyond the reference. */
	void forgetSupplements() {
		for (int place = 0; place < this.members.size(); place++) {
			this.members.put(this.events.intern(this.members.at(place).with(Supplement.NONE)));
			this.members.setContact(place, this.members.contact(place).withAbilities(Supplement.UNKNOWN));
		}
	}

	/** Returns what was learned by talking to a member. */
	Contact contact(MemberUri uri) {
		int place = this.members.find(uri);
		return (place != MemberStore.ABSENT) ? this.members.contact(place) : Contact.NONE;
	}

	/**
	 * Returns what a member understands beyond the reference, as it told this node or
	 * else others, or {@link Supplement#UNKNOWN}.
	 */
	int abilities(MemberUri uri) {
		int told = contact(uri).abilities();
		Rumor known = (told == Supplement.UNKNOWN) ? get(uri) : null;
		return (known != null) ? known.supplement().abilities() : told;
	}

	/** Notes what somebody told this node that it understands, if it is a member. */
	void learn(MemberUri uri, int abilities) {
		if (learn(uri, (contact) -> contact.withAbilities(abilities))) {
			this.listener.memberChanged();
		}
	}

	/** Notes what talking to somebody showed; returns whether it is a member. */
	boolean learn(MemberUri uri, UnaryOperator<Contact> lesson) {
		int place = this.members.find(uri);
		if (place != MemberStore.ABSENT) {
			this.members.setContact(place, lesson.apply(this.members.contact(place)));
		}
		return place != MemberStore.ABSENT;
	}

	/**
	 * Notes that somebody answered a probe, if it is a member.
	 * @param clockDelta how far its clock is ahead, or {@code null} if it did not say
	 * @param roundTrip how long that took, or {@code null} if nobody can tell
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

	/** Forgets a member; this node itself stays. */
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

	/** Restricts the table; an empty list allows everybody. */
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

	/** Members that are not on the list are only tolerated as long as they are alive. */
	boolean tolerates(Rumor rumor) {
		return isAllowed(rumor.uri()) || rumor.isAlive() || rumor.status() == MemberStatus.NON_DECRYPTABLE;
	}

	/** Shows a member as it is now, and tells what differs. */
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

	/** Decodes nothing where the bytes or their hashes tell. */
	private static boolean hasOtherContent(Rumor before, Rumor after) {
		return !Objects.equals(before.payload(), after.payload())
				&& (Payload.hashOf(before.payload()) != Payload.hashOf(after.payload())
						|| !before.content().equals(after.content()));
	}

	/**
	 * Is notified of changes to the table. The table calls the listener in the middle of
	 * an update, so the listener must not change the table.
	 */
	interface Listener {

		/**
		 * The table has stored a newer status or incarnation, and has not yet published
		 * the change.
		 */
		void believed(Rumor known);

		/** A member was added, updated or removed. An ACK alone is not an update. */
		void memberChanged();

		/** A member has answered a ping of this node. */
		void answered(MemberUri target);

	}

}
