package io.membership.node;

import java.time.InstantSource;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.node.snapshot.NodeSnapshot;
import io.membership.node.snapshot.SnapshotPersister;
import io.membership.node.state.ReadableMemberList;
import io.membership.packet.Payload;
import io.membership.swim.SwimProtocol;

/**
 * The state that a stopped node keeps for its next start. It consists of values from the
 * last run, such as the incarnation, and of changes that the application made after the
 * stop. Guarded by the lock of {@link MembershipFacade}.
 */
final class StoppedNodeState {

	private final Set<MemberUri> addedMembers = new LinkedHashSet<>();

	/**
	 * The members to contact at the next start. Each stop of the node replaces this set.
	 * The set does not follow the member list while the node runs.
	 */
	private volatile Set<MemberUri> contacts = Set.of();

	private Set<MemberUri> allowedMembers;

	private final InstantSource clock;

	private Payload payload;

	private long lastIncarnation;

	StoppedNodeState(Payload payload, Set<MemberUri> allowedMembers, InstantSource clock) {
		this.clock = clock;
		this.payload = payload;
		this.allowedMembers = allowedMembers;
	}

	Payload payload() {
		return this.payload;
	}

	void setPayload(Payload payload) {
		this.payload = payload;
	}

	void setAllowed(Set<MemberUri> allowedMembers) {
		this.allowedMembers = allowedMembers;
	}

	void add(MemberUri uri) {
		this.addedMembers.add(uri);
	}

	void remove(MemberUri uri) {
		this.addedMembers.remove(uri);
		Set<MemberUri> others = new LinkedHashSet<>(this.contacts);
		others.remove(uri);
		this.contacts = Collections.unmodifiableSet(others);
	}

	/**
	 * Starts the protocol with a higher incarnation than the last run had, so that other
	 * members accept the node as alive.
	 */
	void startProtocol(SwimProtocol protocol) {
		protocol.appear(this.lastIncarnation + 1, this.payload);
		protocol.begin();
		if (!this.allowedMembers.isEmpty()) {
			protocol.setAllowedMembers(this.allowedMembers);
		}
		this.addedMembers.forEach(protocol::addMember);
		this.addedMembers.clear();
		protocol.rejoin(this.contacts);
	}

	/**
	 * Restores the known members and the incarnation from the snapshot file of an earlier
	 * process. The incarnation is restored only if this node has the same URI as the
	 * earlier process.
	 * <p>
	 * This method does nothing if the node has already run in the current process. In
	 * that case, the state in memory is newer than the file.
	 */
	void restore(SnapshotPersister snapshotPersister, MemberUri self) {
		NodeSnapshot earlier = (this.lastIncarnation == 0) ? snapshotPersister.read() : null;
		if (earlier != null) {
			if (earlier.self().equals(self)) {
				this.lastIncarnation = earlier.incarnation();
			}
			this.contacts = earlier.members();
			remove(self);
		}
	}

	/** Returns a snapshot of the running node. May be called by any thread. */
	NodeSnapshot snapshot(ReadableMemberList memberList) {
		return NodeSnapshot.of(memberList, this.contacts);
	}

	/** Stores the members to contact at the next start. */
	void saveContacts(NodeSnapshot finalSnapshot) {
		this.contacts = finalSnapshot.members();
	}

	void saveIncarnation(ReadableMemberList memberList) {
		this.lastIncarnation = memberList.self().incarnation();
	}

	/** Returns the member that represents this node while it is stopped. */
	Member stoppedMember(MemberUri uri) {
		return new Member(uri, MemberStatus.LEFT, Math.max(this.lastIncarnation, 1), this.payload.toMap(),
				this.clock.instant(), null, null, null);
	}

}
