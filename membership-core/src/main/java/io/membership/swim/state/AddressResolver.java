package io.membership.swim.state;

import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

import io.membership.MemberUri;
import org.jspecify.annotations.Nullable;

/**
 * Maps member URIs to network addresses, and discovers seed nodes. The protocol reports
 * which members respond, so that the resolver can refresh outdated addresses.
 */
public interface AddressResolver {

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
	 * Reports that a member's address may have changed. The protocol calls this method
	 * when the member does not respond, or when a different member responds in its place.
	 * The call has no effect if the member's URI contains an IP address rather than a
	 * host name.
	 */
	default void recheckAddress(MemberUri member) {
	}

	/**
	 * Reports that this node gets no response at all, which its own address may explain.
	 * @param silent some of the seeds and members that should respond
	 */
	default void onIsolated(Collection<MemberUri> silent) {
	}

	/**
	 * Reports that a member has replied, which confirms its address. The reply must
	 * answer the last message that this node sent to the member. Call this method while
	 * that reply is being processed.
	 */
	default void confirmAddress(MemberUri member) {
	}

	/**
	 * Reports that a member now responds over a different route.
	 * @param via the member that relayed the response, or {@code null} for a direct
	 * response
	 */
	default void onRouteChanged(MemberUri member, @Nullable MemberUri via) {
	}

	/**
	 * Returns the members whose names resolve to the same address as a URI.
	 * @param uri the URI to look up
	 * @return the URIs of the members at that address, which may include the given URI
	 */
	default Collection<MemberUri> membersAt(MemberUri uri) {
		return List.of();
	}

	/**
	 * Returns whether a URI leads to this node's socket, which may have more addresses
	 * than the advertised one.
	 * @param uri the URI to look up
	 * @return {@code false} also if the address of the URI is not known yet
	 */
	default boolean listensAt(MemberUri uri) {
		return false;
	}

	/**
	 * Starts an asynchronous lookup of dynamically discovered seeds.
	 * @param listener receives all known seeds each time they may have changed
	 */
	default void findSeeds(Consumer<Collection<MemberUri>> listener) {
	}

	/**
	 * Returns whether seed discovery is failing, in which case undiscovered members may
	 * exist.
	 * @return {@code false} if discovery works or is not configured
	 */
	default boolean isSeedDiscoveryFailing() {
		return false;
	}

	/**
	 * Returns whether each source of seeds has answered its latest finished lookup.
	 * @return {@code true} if the discovered seeds are complete
	 */
	default boolean hasSeedDiscoverySucceeded() {
		return true;
	}

	/**
	 * Returns whether a host name has several addresses, of which one is not this host's.
	 * @param uri a URI that this node has contacted
	 * @return {@code false} if the name has one address, or has not been resolved
	 */
	default boolean isSharedWithOtherHosts(MemberUri uri) {
		return false;
	}

	/**
	 * Returns whether a lookup of seeds or of a host name is in progress.
	 * @return {@code true} if this node may soon have further addresses to contact
	 */
	default boolean isLookupRunning() {
		return false;
	}

	/**
	 * Returns whether any of the given seed nodes has a host name that has never been
	 * resolved.
	 * @param missingSeeds the configured seed nodes that have not responded
	 * @return {@code true} if a seed node's DNS record may not exist yet
	 */
	default boolean hasUnresolvedSeed(Collection<MemberUri> missingSeeds) {
		return false;
	}

	/**
	 * Returns the addresses for a UDP broadcast, one for each network of this host. A
	 * network without a broadcast address is represented by this host's own address in
	 * that network.
	 * @param port the UDP port
	 * @return the addresses
	 */
	List<MemberUri> broadcastAddresses(int port);

	/**
	 * Returns whether this node advertises a host name that resolved to an address of
	 * another host. That is also the case behind a port mapping.
	 * @return {@code true} if another process may have the same URI at that address
	 */
	default boolean ownNameHasForeignAddress() {
		return false;
	}

	/**
	 * Returns the IP address that this node advertises, so that members with outdated DNS
	 * records can still reach it.
	 * @return an IPv4 address as an unsigned number, or 0 if this node has no host name
	 * or no suitable address
	 */
	default int ownAddress() {
		return 0;
	}

}
