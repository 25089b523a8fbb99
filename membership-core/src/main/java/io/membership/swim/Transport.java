package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.Set;

import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.message.WireFormat;

/**
 * Sends the protocol's packets, and describes their format and size limits. It also keeps
 * the lifelines, which are idle TCP connections for crash detection.
 */
public interface Transport {

	/** The largest UDP payload that every network carries (RFC 791 §3.1). */
	int SAFE_BYTES = 548;

	/**
	 * Sends a message. If the recipient's name is not resolved yet, the message waits for
	 * that; should it then fail, {@code SwimProtocol.undeliverable} is called.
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
	 * Returns the encoding and its limits.
	 * @return the format in use at this moment
	 */
	WireFormat format();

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

}
