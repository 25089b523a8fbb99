package io.membership.node.transport;

import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

import io.membership.MemberUri;
import io.membership.net.AddressBook;
import io.membership.node.address.HostAddressSnapshot;
import io.membership.node.address.NodeAddressManager;
import io.membership.node.state.ReadableMemberList;

/**
 * Detects that the IP address of this node has changed, and keeps the entry for this node
 * in the address cache up to date. Confined to the protocol thread.
 */
public final class OwnAddressMonitor {

	private final NodeAddressManager addressManager;

	private final AddressBook addressBook;

	private final HostAddressSnapshot.Refresher refresher;

	private final ReadableMemberList memberList;

	private final BooleanSupplier isTarantoolMode;

	private final AdvertisedRouteWarning routeWarning;

	private final Listener listener;

	public OwnAddressMonitor(NodeAddressManager addressManager, AddressBook addressBook,
			HostAddressSnapshot.Refresher refresher, ReadableMemberList memberList, BooleanSupplier isTarantoolMode,
			AdvertisedRouteWarning routeWarning, Listener listener) {
		this.addressManager = addressManager;
		this.addressBook = addressBook;
		this.refresher = refresher;
		this.memberList = memberList;
		this.isTarantoolMode = isTarantoolMode;
		this.routeWarning = routeWarning;
		this.listener = listener;
	}

	/**
	 * Stores this node's IP address in the address cache, under this node's URI. This is
	 * needed only if the node's host name does not resolve to the node. Without the cache
	 * entry, the node could not probe itself.
	 */
	public void cacheOwnAddress(MemberUri self) {
		int ipv4 = this.addressManager.ipv4BehindHostName(self);
		if (ipv4 != 0 && !this.addressManager.resolvesToSelf() && !this.isTarantoolMode.getAsBoolean()) {
			this.addressBook.onGossipedAddress(self, ipv4);
		}
	}

	/**
	 * Rescans the network interfaces in the background. Called when members do not
	 * respond, because the cause may be that this node's own address has changed.
	 */
	public void recheck() {
		MemberUri self = this.memberList.self().uri();
		cacheOwnAddress(self);
		this.refresher.refreshIfDue(this.addressManager.addressSnapshot(), self, (result) -> {
			if (self.equals(this.memberList.self().uri())) {
				apply(self, result);
			}
		});
	}

	/** Checks whether this node's choice of address explains why no member responds. */
	public void onIsolated(Collection<MemberUri> silent) {
		if (this.addressManager.isHostChosenAutomatically()) {
			this.routeWarning.check(this.memberList.self().uri(),
					silent.stream().map(this.addressBook::cachedAddress).filter(Objects::nonNull).toList());
		}
	}

	private void apply(MemberUri previous, HostAddressSnapshot result) {
		MemberUri current = this.addressManager.currentUri(previous, result);
		cacheOwnAddress(current);
		if (!current.equals(previous)) {
			this.memberList.renameSelf(current);
			this.listener.uriChanged(previous, current);
		}
	}

	/** Returns whether the cached address of a URI is one of this node's socket. */
	public boolean listensAt(MemberUri uri) {
		InetSocketAddress address = this.addressBook.cachedAddress(uri);
		return address != null && this.addressManager.listensAt(address);
	}

	/** Returns whether a name has several addresses, of which one is not this host's. */
	public boolean isSharedWithOtherHosts(MemberUri uri) {
		return !this.addressBook.multipleAddresses(uri)
			.stream()
			.allMatch((address) -> this.addressManager.leadsToThisHost(address.getAddress()));
	}

	/** Returns whether this node's host name resolved to an address of another host. */
	public boolean nameHasForeignAddress() {
		return this.addressManager.hasForeignAddress(this.memberList.self().uri());
	}

	/**
	 * Returns the IPv4 address that this node gossips together with its host name, or 0
	 * if it gossips no address.
	 */
	public int gossipedIpv4() {
		return this.addressManager.ipv4BehindHostName(this.memberList.self().uri());
	}

	/**
	 * Returns the broadcast addresses from the last scan of the network interfaces. Also
	 * requests a new scan in the background, for later calls.
	 */
	public List<MemberUri> broadcastAddresses(int port) {
		recheck();
		return this.addressManager.addressSnapshot()
			.broadcasts()
			.stream()
			.map((broadcast) -> MemberUri.of(new InetSocketAddress(broadcast, port)))
			.toList();
	}

	/** A listener for changes of this node's advertised URI. */
	@FunctionalInterface
	public interface Listener {

		void uriChanged(MemberUri previous, MemberUri current);

	}

}
