package io.membership.node.state;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.messaging.ReadableMembers;
import io.membership.packet.Message;
import io.membership.packet.Rumor;
import io.membership.support.MemberStatuses;
import io.membership.swim.state.MemberSnapshot;
import org.jspecify.annotations.Nullable;

/**
 * The member list that application threads read without waiting for the protocol. The
 * protocol thread writes it while the node runs; other threads write it only before
 * startup and after shutdown. Entries are stored in the protocol's compact form, and
 * converted to a {@link Member} when they are read.
 */
public final class ReadableMemberList implements ReadableMembers {

	private final ConcurrentMemberTable members;

	/**
	 * Maps a member to the indirect prober that reached it. The map contains only members
	 * that do not answer direct probes, so it is usually empty.
	 */
	private final Map<MemberUri, MemberUri> via = new ConcurrentHashMap<>(0);

	private final Set<MemberUri> finishing = ConcurrentHashMap.newKeySet(0);

	/** When each member last changed from live to dead in this list. */
	private final Map<MemberUri, Long> deathNanos = new ConcurrentHashMap<>(0);

	private final LongSupplier nanoTime;

	private final AtomicLong version = new AtomicLong();

	private volatile Member self;

	/**
	 * Creates a list that contains only this node.
	 * @param self this node
	 * @param seed a secret random number for the hash function, so that others cannot
	 * provoke collisions
	 * @param nanoTime the monotonic clock
	 */
	public ReadableMemberList(Member self, long seed, LongSupplier nanoTime) {
		this.nanoTime = nanoTime;
		this.members = new ConcurrentMemberTable(seed);
		this.self = self;
	}

	@Override
	public Member self() {
		return this.self;
	}

	@Override
	public @Nullable Member get(MemberUri uri) {
		Member own = this.self;
		if (uri.equals(own.uri())) {
			return own;
		}
		MemberSnapshot other = this.members.get(uri);
		return (other != null) ? toMember(other) : null;
	}

	/**
	 * Returns the stored instance of a member's URI, to avoid duplicates in memory. The
	 * URI of a non-member is returned unchanged.
	 */
	public MemberUri intern(MemberUri uri) {
		MemberSnapshot member = this.members.get(uri);
		return (member != null) ? member.state().uri() : uri;
	}

	public boolean contains(MemberUri uri) {
		return uri.equals(this.self.uri()) || this.members.get(uri) != null;
	}

	public boolean isAlive(MemberUri uri) {
		Member own = this.self;
		if (uri.equals(own.uri())) {
			return own.status() == MemberStatus.ALIVE;
		}
		MemberSnapshot other = this.members.get(uri);
		return other != null && other.state().status() == MemberStatus.ALIVE;
	}

	/**
	 * Returns the boot ID of another member, or {@code null} if it is unknown. The boot
	 * ID is a random number that changes when the member restarts.
	 */
	public @Nullable Long bootId(MemberUri uri) {
		MemberSnapshot other = this.members.get(uri);
		return (other != null) ? other.state().bootId() : null;
	}

	/**
	 * Returns a copy of the member list. The copy is not atomic: a member that changes
	 * during the call appears in either its old or its new state.
	 */
	@Override
	public Map<MemberUri, Member> snapshot() {
		Map<MemberUri, Member> copy = new HashMap<>();
		this.members.forEach((snapshot) -> copy.put(snapshot.state().uri(), toMember(snapshot)));
		Member own = this.self;
		copy.put(own.uri(), own);
		return Collections.unmodifiableMap(copy);
	}

	/**
	 * Changes the URI of this node. The old URI remains in the list as another member.
	 */
	public void renameSelf(MemberUri uri) {
		this.self = new Member(uri, this.self.status(), this.self.incarnation(), this.self.payload(),
				this.self.timestamp(), null, null, null, this.self.bootId());
	}

	/**
	 * Returns the fingerprints of each member's encryption keys. Members that do not
	 * gossip their fingerprints are omitted.
	 */
	public Map<MemberUri, List<String>> keyFingerprints() {
		Map<MemberUri, List<String>> fingerprints = new TreeMap<>();
		this.members.forEach((snapshot) -> {
			List<Integer> keys = snapshot.state().extensionFields().keys();
			if (!keys.isEmpty()) {
				fingerprints.put(snapshot.state().uri(), keys.stream().map(HexFormat.of()::toHexDigits).toList());
			}
		});
		return Collections.unmodifiableMap(fingerprints);
	}

	/**
	 * Stores a member's state.
	 * @return {@code false} if only the time of the last contact has changed
	 */
	// If only the contact time changed, the state is the same object
	@SuppressWarnings("ReferenceEquality")
	public boolean put(MemberSnapshot snapshot) {
		// A reader that finds the member dead must also find the time of its death
		if (!MemberStatuses.isAliveOrSuspect(snapshot.state().status())) {
			recordDeath(snapshot.state());
		}
		MemberSnapshot previous = this.members.put(snapshot);
		if (snapshot.state().uri().equals(this.self.uri())) {
			this.self = snapshot.toMember();
		}
		boolean hasChanged = previous == null || previous.state() != snapshot.state();
		if (hasChanged) {
			this.version.incrementAndGet();
		}
		return hasChanged;
	}

	private void recordDeath(Rumor state) {
		MemberSnapshot known = this.members.get(state.uri());
		if (known == null || known.state().bootId() != state.bootId() || state.status() == MemberStatus.LEFT) {
			this.deathNanos.remove(state.uri());
		}
		else if (MemberStatuses.isAliveOrSuspect(known.state().status())) {
			this.deathNanos.put(state.uri(), this.nanoTime.getAsLong());
		}
	}

	@Override
	public @Nullable Duration timeSinceDeath(MemberUri member) {
		Long nanos = this.deathNanos.get(member);
		return (nanos != null) ? Duration.ofNanos(this.nanoTime.getAsLong() - nanos) : null;
	}

	@Override
	public long version() {
		return this.version.get();
	}

	/**
	 * Records the indirect prober that reached a member, or {@code null} if the member
	 * answered directly.
	 */
	public void setVia(MemberUri member, @Nullable MemberUri prober) {
		if (prober != null && contains(member)) {
			this.via.put(member, prober);
		}
		else {
			this.via.remove(member);
		}
	}

	public void setFinishing(MemberUri member, boolean isFinishing) {
		if (isFinishing ? this.finishing.add(member) : this.finishing.remove(member)) {
			this.version.incrementAndGet();
		}
	}

	@Override
	public boolean isFinishing(MemberUri member) {
		return this.finishing.contains(member);
	}

	@Override
	public boolean announces(MemberUri member, Message.Capability capability) {
		MemberSnapshot other = this.members.get(member);
		return other != null && capability.isIn(other.state().extensionFields().capabilities());
	}

	private Member toMember(MemberSnapshot snapshot) {
		Member member = snapshot.toMember();
		MemberUri prober = this.via.get(member.uri());
		boolean isAliveOrSuspect = MemberStatuses.isAliveOrSuspect(member);
		return (prober != null && isAliveOrSuspect) ? member.withVia(prober) : member;
	}

	public void remove(MemberUri uri) {
		this.members.remove(uri);
		this.version.incrementAndGet();
		this.via.remove(uri);
		this.deathNanos.remove(uri);
	}

	/** Removes all other members and replaces the state of this node. */
	public void reset(Member newSelf) {
		this.self = newSelf;
		this.members.clear();
		this.finishing.clear();
		this.version.incrementAndGet();
		this.via.clear();
		this.deathNanos.clear();
	}

}
