package io.membership.swim;

import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

import io.membership.MemberUri;

/**
 * Relates member URIs to network addresses, and discovers seeds. The protocol reports
 * which addresses answer, so that the resolver can refresh an outdated one.
 */
public interface AddressResolver {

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
	 * Returns where to broadcast to.
	 * @param port the UDP port
	 * @return the broadcast address of every network, or this host's own address where a
	 * network has none
	 */
	List<MemberUri> broadcastAddresses(int port);

	/**
	 * Returns where this node is, for those who find out later than they hear of it where
	 * its name leads.
	 * @return an IPv4 address as a number without a sign, or 0 if this node has no name
	 * or none of its addresses would help
	 */
	default int ownAddress() {
		return 0;
	}

}
