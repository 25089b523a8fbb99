package io.membership.node;

import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

import org.jspecify.annotations.Nullable;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.swim.Sighting;

/**
 * The member list that application threads read without waiting for the protocol. The
 * protocol thread writes it while the node runs; other threads write it only before
 * startup and after shutdown. Entries are stored in the protocol's compact form, and
 * converted to a {@link Member} when they are read.
 */
final class MemberView {

	private final SightingTable members;

	/**
	 * The indirect prober for each member that answers only indirect probes. Usually
	 * empty.
	 */
	private final Map<MemberUri, MemberUri> via = new ConcurrentHashMap<>(0);

	private volatile Member self;

	/**
	 * Creates a list that contains only this node. The secret seed randomizes the hash
	 * table.
	 */
	MemberView(Member self, long seed) {
		this.members = new SightingTable(seed);
		this.self = self;
	}

	Member self() {
		return this.self;
	}

	@Nullable Member get(MemberUri uri) {
		Member own = this.self;
		if (uri.equals(own.uri())) {
			return own;
		}
		Sighting other = this.members.get(uri);
		return (other != null) ? toMember(other) : null;
	}

	/**
	 * Returns the stored instance of a member's URI, to avoid duplicates in memory. The
	 * URI of a non-member is returned unchanged.
	 */
	MemberUri kept(MemberUri uri) {
		Sighting member = this.members.get(uri);
		return (member != null) ? member.known().uri() : uri;
	}

	boolean contains(MemberUri uri) {
		return uri.equals(this.self.uri()) || this.members.get(uri) != null;
	}

	boolean isAlive(MemberUri uri) {
		Member own = this.self;
		if (uri.equals(own.uri())) {
			return own.status() == MemberStatus.ALIVE;
		}
		Sighting other = this.members.get(uri);
		return other != null && other.known().status() == MemberStatus.ALIVE;
	}

	/**
	 * Returns the boot ID of another member, which differs for each of its processes.
	 */
	@Nullable Long bootId(MemberUri uri) {
		Sighting other = this.members.get(uri);
		return (other != null) ? other.known().bootId() : null;
	}

	/**
	 * Returns a weakly consistent copy, in which each member has a state that it had
	 * during the call.
	 */
	Map<MemberUri, Member> snapshot() {
		Map<MemberUri, Member> copy = new HashMap<>();
		this.members.forEach((sighting) -> copy.put(sighting.known().uri(), toMember(sighting)));
		Member own = this.self;
		copy.put(own.uri(), own);
		return Collections.unmodifiableMap(copy);
	}

	/**
	 * Changes the URI of this node. The old URI remains in the list as another member.
	 */
	void renameSelf(MemberUri uri) {
		this.self = new Member(uri, this.self.status(), this.self.incarnation(), this.self.payload(),
				this.self.timestamp(), null, null, null, this.self.bootId());
	}

	/** Returns the key fingerprints of each member that publishes them. */
	Map<MemberUri, List<String>> keyFingerprints() {
		Map<MemberUri, List<String>> fingerprints = new TreeMap<>();
		this.members.forEach((sighting) -> {
			List<Integer> keys = sighting.known().supplement().keys();
			if (!keys.isEmpty()) {
				fingerprints.put(sighting.known().uri(), keys.stream().map(HexFormat.of()::toHexDigits).toList());
			}
		});
		return Collections.unmodifiableMap(fingerprints);
	}

	/**
	 * Stores a member's state. Returns {@code false} if the rumor is unchanged, which
	 * means that only the time of the last contact was updated.
	 */
	@SuppressWarnings("ReferenceEquality") // A mere contact keeps the rumor instance
	boolean put(Sighting sighting) {
		Sighting before = this.members.put(sighting);
		if (sighting.known().uri().equals(this.self.uri())) {
			this.self = sighting.toMember();
		}
		return before == null || before.known() != sighting.known();

	}

	/**
	 * Records the indirect prober that reached a member, or {@code null} if the member
	 * answered directly.
	 */
	void setVia(MemberUri member, @Nullable MemberUri goBetween) {
		if (goBetween != null && contains(member)) {
			this.via.put(member, goBetween);
		}
		else {
			this.via.remove(member);
		}
	}

	private Member toMember(Sighting sighting) {
		Member member = sighting.toMember();
		MemberUri goBetween = this.via.get(member.uri());
		boolean isLiving = member.status() == MemberStatus.ALIVE || member.status() == MemberStatus.SUSPECT;
		return (goBetween != null && isLiving) ? member.withVia(goBetween) : member;
	}

	void remove(MemberUri uri) {
		this.members.remove(uri);
		this.via.remove(uri);
	}

	/** Removes all other members and replaces the state of this node. */
	void keepOnly(Member newSelf) {
		this.self = newSelf;
		this.members.clear();
		this.via.clear();
	}

}
