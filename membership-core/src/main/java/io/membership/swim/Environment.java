package io.membership.swim;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.membership.MemberUri;
import io.membership.MembershipEvent;
import io.membership.MembershipObserver;
import io.membership.PublishedEvent;
import io.membership.message.Message;
import io.membership.message.Rumor;
import io.membership.message.WireFormat;
import org.jspecify.annotations.Nullable;

/**
 * What the protocol needs from the world. The same protocol runs on a real socket, in a
 * simulation, and in unit tests, each with an environment of its own. All calls come
 * from, and all tasks run on, the one thread that owns the protocol.
 */
public interface Environment {

	/** The largest UDP payload that every network carries (RFC 791 §3.1). */
	int SAFE_BYTES = 548;

	/**
	 * Returns the wall clock's time, for what others and people read.
	 * @return microseconds since the epoch
	 */
	long nowMicros();

	/**
	 * Returns a monotonic time, for timeouts.
	 * @return nanoseconds since some moment
	 */
	long nanoTime();

	/**
	 * Returns the source of all randomness.
	 * @return a generator
	 */
	RandomGenerator random();

	/**
	 * Sends a message. If the recipient's name is not resolved yet, the message waits for
	 * that; should it then fail, {@link SwimProtocol#undeliverable} is called.
	 * @param to the recipient
	 * @param message the message
	 * @return whether the message is on its way
	 */
	SendResult send(MemberUri to, Message message);

	/**
	 * Sends a message once more, in a way that shows whether the recipient's host refuses
	 * it because no process listens there. Costs nothing where that cannot be found out,
	 * and is left out where the recipient's address is unknown or too many of these are
	 * under way.
	 * @param to the recipient, to whom the message was sent before
	 * @param message the message
	 * @param onRefused called later and at most once, if the host refuses; silence means
	 * nothing
	 */
	void probeRefusal(MemberUri to, Message message, Runnable onRefused);

	/**
	 * Lets others keep lifelines to this node from now on, or ends that. A lifeline is an
	 * idle connection that breaks when the process at its other end does.
	 * @param accepted whether others may
	 * @return whether they can
	 */
	default boolean acceptLifelines(boolean accepted) {
		return false;
	}

	/**
	 * Keeps a lifeline to a member that wants the same, and replaces it if need be.
	 * @param member the member
	 * @param whenOver called later, each time that it opens, ends or cannot be opened
	 * @return the means to close it, after which nobody is called any more
	 */
	default Cancellable openLifeline(MemberUri member, LifelineListener whenOver) {
		return () -> {
		};
	}

	/**
	 * Tells a member's present address from others that it had.
	 * @param member the member
	 * @return something that is equal as long as the address is, or {@code null}
	 */
	default @Nullable Object placeOf(MemberUri member) {
		return null;
	}

	/**
	 * Returns whether two members run on the same host, as far as their names and
	 * addresses show.
	 * @param one a member
	 * @param other another member
	 * @return whether they share a host
	 */
	default boolean isSameHost(MemberUri one, MemberUri other) {
		return one.host().equals(other.host());
	}

	/**
	 * Returns how much longer a member's answer may take because TCP connections to it
	 * and back must be opened first.
	 * @param member the member
	 * @return zero unless this node reaches members by TCP
	 */
	default Duration connectionDelay(MemberUri member) {
		return Duration.ZERO;
	}

	/**
	 * Returns whether a member was last heard by TCP, while UDP is known to fail.
	 * @param member the member
	 * @return whether an ICMP refusal for it may come from a firewall that rejects UDP
	 */
	default boolean isReachedOnlyByTcp(MemberUri member) {
		return false;
	}

	/**
	 * Tells that a member may be at another address by now than before, because it does
	 * not answer, or somebody else does. Where members have no names this means nothing.
	 * @param member the member
	 */
	default void recheckAddress(MemberUri member) {
	}

	/**
	 * Tells that the message that is being taken in is a member's answer to the last one
	 * that was sent to it, so that it is where that went.
	 * @param member the member
	 */
	default void confirmAddress(MemberUri member) {
	}

	/**
	 * Tells that a member answers on another way than before.
	 * @param member the member
	 * @param via who passed its answer on, or {@code null} if it answered itself
	 */
	default void reached(MemberUri member, @Nullable MemberUri via) {
	}

	/**
	 * Returns the members that are known to be at the address of somebody, by whatever
	 * name.
	 * @param uri how somebody is called
	 * @return how those are called who are there, maybe the same
	 */
	default Collection<MemberUri> at(MemberUri uri) {
		return List.of();
	}

	/**
	 * Returns how large a datagram to somebody may be that the network carries in one
	 * piece, if it does so with the largest ones over IPv4. The header of IPv6 is longer.
	 * @param to the recipient
	 * @param maxPacketSize the size of the largest datagrams
	 * @return as much or less
	 */
	default int inOnePiece(MemberUri to, int maxPacketSize) {
		return maxPacketSize;
	}

	/**
	 * Reports that large packets to or from a member are lost while small ones arrive.
	 * The protocol repeats the call as long as it observes this.
	 * @param member the member
	 */
	default void largePacketsLost(MemberUri member) {
	}

	/**
	 * Asks for seeds that are not known beforehand, and returns at once.
	 * @param whenFound receives all that are known, later, whenever there may be others
	 */
	default void findSeeds(Consumer<Collection<MemberUri>> whenFound) {
	}

	/**
	 * Tells whether that fails, so that others may be there of whom nobody told.
	 * @return {@code false} if nobody is asked
	 */
	default boolean isSearchFailing() {
		return false;
	}

	/**
	 * Returns whether the name of a seed has not led anywhere yet.
	 * @param greeted the seeds that were given as members, and are missing
	 * @return whether name servers may still have to learn it
	 */
	default boolean isNameMissing(Collection<MemberUri> greeted) {
		return false;
	}

	/**
	 * Runs a task later. One that runs out of memory or stack is not done, and runs again
	 * after the same delay or a little more, unless it was canceled meanwhile.
	 * @param delay the time from now, 0 or more
	 * @param task the task
	 * @return the means to prevent it
	 */
	Cancellable schedule(Duration delay, Runnable task);

	/**
	 * Returns the encoding and its limits.
	 * @return the format in use at this moment
	 */
	WireFormat format();

	/**
	 * Returns where to broadcast to.
	 * @param port the UDP port
	 * @return the broadcast address of every network, or this host's own address where a
	 * network has none
	 */
	List<MemberUri> broadcastAddresses(int port);

	/**
	 * Returns what tells this mesh from others.
	 * @return the tag of the mesh's name, 0 for the default name
	 */
	default long cluster() {
		return 0;
	}

	/**
	 * Returns what members of this mesh may say of it.
	 * @return the tags of all its names, while it changes from one to another
	 */
	default Set<Long> clusters() {
		return Set.of(cluster());
	}

	/**
	 * Returns what this node tells others of its keys.
	 * @return the fingerprints of those that decrypt, the one that encrypts first; empty
	 * if they have none
	 */
	default List<Integer> keys() {
		return List.of();
	}

	/**
	 * Returns where this node is, for those who find out later than they hear of it where
	 * its name leads.
	 * @return an IPv4 address as a number without a sign, or 0 if this node has no name
	 * or none of its addresses would help
	 */
	default int ownAddress() {
		return 0;
	}

	/**
	 * Tells that a member of another mesh spoke to this node, which does not listen.
	 * @param peer the member, if it told who it is
	 * @param cluster the tag of the name of its mesh, 0 for the default name
	 */
	void foreign(@Nullable MemberUri peer, long cluster);

	/**
	 * Returns an equal rumor in place of one that the table is going to keep, so that the
	 * tables of many nodes in one process can share what they all know.
	 * @param known what a node knows
	 * @return the same, or an equal one
	 */
	default Rumor intern(Rumor known) {
		return known;
	}

	/**
	 * Shows a member as it is now to those who read the view.
	 * @param member the member
	 */
	void show(Sighting member);

	/**
	 * Takes a member out of the view that others read.
	 * @param uri the member's URI
	 */
	void hide(MemberUri uri);

	/**
	 * Tells the listeners of a change. The view already shows it.
	 * @param event describes the change as it is now, if there are listeners at all
	 */
	void changed(Supplier<MembershipEvent> event);

	/**
	 * Tells the listeners what another member published.
	 * @param event what
	 */
	default void deliver(PublishedEvent event) {
	}

	/**
	 * Returns who counts what happens.
	 * @return the observer
	 */
	MembershipObserver observer();

}
