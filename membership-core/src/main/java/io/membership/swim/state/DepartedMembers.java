package io.membership.swim.state;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.packet.Rumor;
import io.membership.support.BoundedMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks departed members and the time of their departure. A member has departed if its
 * status is DEAD, LEFT or NON_DECRYPTABLE. The last status means that this node cannot
 * decrypt the member's packets. After a retention time, the member is removed from the
 * member list, and this class keeps a tombstone for the member.
 * <p>
 * The retention time is shorter if the member had already departed when this node learned
 * of it. For example, node A joins and learns of the dead member X. With the full
 * retention time, A would still list X when node B joins a day later, and B would pass X
 * on in the same way. A cluster with daily joins would never remove X.
 * <p>
 * A tombstone prevents outdated gossip from reviving the member. The tombstone rejects
 * every rumor that is not newer than the member's last state. Each rejected rumor extends
 * the tombstone's lifetime. This is needed because some nodes, such as Tarantool nodes,
 * never remove departed members and gossip about them indefinitely.
 */
public final class DepartedMembers {

	static final int MAX_TOMBSTONES = 10_000;

	/**
	 * The retention time is divided by this number if a member had already departed when
	 * this node learned of it.
	 */
	private static final int SECONDHAND_RETENTION_DIVISOR = 8;

	private static final int MAX_ABSENCES = 32;

	private final LongSupplier nanoTime;

	/**
	 * The members whose departure this node observed. This map and the other maps in this
	 * class are ordered oldest first.
	 */
	private final Map<MemberUri, DepartureRecord> observed = new LinkedHashMap<>();

	/** The members that had already departed when this node learned of them. */
	private final Map<MemberUri, DepartureRecord> secondhand = new LinkedHashMap<>();

	private final Map<MemberUri, DepartureRecord> tombstones = new BoundedMap<>(MAX_TOMBSTONES);

	/**
	 * The most recent absence of each member that recently joined or returned. An absence
	 * is a period in which the member was unknown or departed.
	 */
	private final Map<MemberUri, Absence> absences = new BoundedMap<>(MAX_ABSENCES);

	DepartedMembers(LongSupplier nanoTime) {
		this.nanoTime = nanoTime;
	}

	/**
	 * Updates the records after a member's state has changed. A departed member gets a
	 * departure record. A member that has just joined or returned gets a record of its
	 * absence.
	 * @param wasKnown whether the member was already in the member list
	 */
	void onMemberUpdated(Rumor known, boolean wasKnown) {
		MemberUri uri = known.uri();
		Map<MemberUri, DepartureRecord> entries = wasKnown ? entriesContaining(uri) : this.secondhand;
		DepartureRecord before = entries.get(uri);
		if (before != null && known.status() == MemberStatus.LEFT
				&& known.incarnation() == before.last().incarnation()) {
			// A node that has reaped the member earlier reports it as left
			entries.put(uri, new DepartureRecord(known.withoutPayload(), before.nanos(), before.restarted(), false));
			return;
		}
		Absence absence = wasKnown ? absence(uri) : new Absence(Long.MAX_VALUE, this.nanoTime.getAsLong());
		remove(uri);
		if (known.isGone()) {
			entries.put(uri, entry(known, false));
		}
		else if (absence != null) {
			this.absences.put(uri, absence);
		}
	}

	/** Restarts the retention time of a departed member. */
	public void restartRetention(MemberUri uri) {
		Map<MemberUri, DepartureRecord> entries = entriesContaining(uri);
		DepartureRecord before = entries.remove(uri);
		if (before != null) {
			entries.put(uri, entry(before.last(), true));
		}
	}

	/** Removes a member's departure record and tombstone. */
	public void remove(MemberUri uri) {
		entriesContaining(uri).remove(uri);
		this.tombstones.remove(uri);
	}

	/**
	 * Returns the time at which a member departed, or {@code null} if it has not
	 * departed.
	 */
	public @Nullable Long departedAtNanos(MemberUri uri) {
		DepartureRecord entry = entriesContaining(uri).get(uri);
		return (entry != null) ? entry.nanos() : null;
	}

	/**
	 * Returns the latest period in which a member was departed or unknown, or {@code
	 * null} if that record has been evicted.
	 */
	public @Nullable Absence lastAbsence(MemberUri uri) {
		Absence ongoing = absence(uri);
		return (ongoing != null) ? ongoing : this.absences.get(uri);
	}

	private @Nullable Absence absence(MemberUri uri) {
		DepartureRecord departure = entriesContaining(uri).get(uri);
		long now = this.nanoTime.getAsLong();
		if (departure == null) {
			return null;
		}
		return new Absence(departure.restarted() ? Long.MAX_VALUE : now - departure.nanos(), now);
	}

	/**
	 * Returns the departed members in eviction order. The first group contains the
	 * members that had already departed when this node learned of them. The second group
	 * contains the members whose departure this node observed. Each group is ordered
	 * oldest first.
	 */
	public Stream<DepartureRecord> members() {
		return Stream.concat(this.secondhand.values().stream(), this.observed.values().stream());
	}

	/** Returns the departed members whose retention time has expired. */
	public List<Rumor> olderThan(Duration time) {
		return Stream
			.concat(olderThan(this.observed, time),
					olderThan(this.secondhand, time.dividedBy(SECONDHAND_RETENTION_DIVISOR)))
			.toList();
	}

	public int size() {
		return this.observed.size() + this.secondhand.size();
	}

	// Tombstones

	/** Creates a tombstone for a member that is not in the member list. */
	public void addTombstone(Rumor lastState) {
		addTombstone(lastState, false);
	}

	/**
	 * Creates a tombstone that also records whether the member supported protocol
	 * extensions.
	 */
	public void addTombstone(Rumor lastState, boolean hadExtensions) {
		this.tombstones.put(lastState.uri(),
				new DepartureRecord(lastState.as(lastState.status()), this.nanoTime.getAsLong(), false, hadExtensions));
	}

	/**
	 * Returns whether a member has a tombstone, and was a Java member with protocol
	 * extensions.
	 */
	boolean hadExtensions(MemberUri uri) {
		DepartureRecord tombstone = this.tombstones.get(uri);
		return tombstone != null && tombstone.hadExtensions();
	}

	/**
	 * Returns the last known state of a removed member, or {@code null} if it has no
	 * tombstone.
	 */
	public @Nullable Rumor tombstoneOf(MemberUri uri) {
		DepartureRecord tombstone = this.tombstones.get(uri);
		return (tombstone != null) ? tombstone.last() : null;
	}

	/**
	 * Returns whether a rumor is outdated according to the member's tombstone. If the
	 * rumor is outdated, this method also restarts the tombstone's lifetime.
	 */
	public boolean rejectIfTombstoned(Rumor rumor) {
		Rumor last = tombstoneOf(rumor.uri());
		// Tarantool nodes repeat a reaped member as left, see DeadJavaMemberReporter
		if (last == null || (rumor.supersedes(last)
				&& (rumor.status() != MemberStatus.LEFT || rumor.incarnation() > last.incarnation()))) {
			return false;
		}
		addTombstone(last, hadExtensions(last.uri()));
		return true;
	}

	/** Removes the tombstones that have not rejected a rumor within the given time. */
	public void expireTombstones(Duration lifetime) {
		olderThan(this.tombstones, lifetime).toList().forEach((last) -> remove(last.uri()));
	}

	public int tombstones() {
		return this.tombstones.size();
	}

	private Map<MemberUri, DepartureRecord> entriesContaining(MemberUri member) {
		return this.secondhand.containsKey(member) ? this.secondhand : this.observed;
	}

	private DepartureRecord entry(Rumor last, boolean restarted) {
		return new DepartureRecord(last.withoutPayload(), this.nanoTime.getAsLong(), restarted, false);
	}

	private Stream<Rumor> olderThan(Map<MemberUri, DepartureRecord> entries, Duration time) {
		long cutoff = this.nanoTime.getAsLong() - time.toNanos();
		return entries.values().stream().takeWhile((entry) -> entry.nanos() - cutoff <= 0).map(DepartureRecord::last);
	}

	/**
	 * The record of a departed member. The record omits the member's payload (metadata),
	 * because a copy here would not count toward the member table's memory limit for
	 * payloads.
	 *
	 * @param last the last status and incarnation
	 * @param nanos the start of the retention time
	 * @param restarted whether the retention time was restarted. If so, the member
	 * departed earlier than {@code nanos}
	 * @param hadExtensions whether this is the tombstone of a Java member with protocol
	 * extensions
	 */
	public record DepartureRecord(Rumor last, long nanos, boolean restarted, boolean hadExtensions) {
	}

	/**
	 * A period in which a member was departed or unknown.
	 *
	 * @param nanos the length of the period, or {@link Long#MAX_VALUE} if unknown
	 * @param untilNanos the end of the period, or the current time if it has not ended
	 */
	public record Absence(long nanos, long untilNanos) {

	}

}
