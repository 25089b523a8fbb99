package io.membership.net;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.membership.CidrBlock;
import io.membership.NoAdvertisableAddressException;

/**
 * Selects which local IP address a node advertises, by network interface or by CIDR
 * block. Immutable and thread-safe.
 */
public final class HostChoice {

	private final String wish;

	private final Predicate<LocalAddress> isWished;

	private HostChoice(String wish, Predicate<LocalAddress> isWished) {
		this.wish = wish;
		this.isWished = isWished;
	}

	/**
	 * Selects the first address of an interface, preferring IPv4.
	 * @param name the name of the interface
	 * @return the selector
	 */
	public static HostChoice ofInterface(String name) {
		return new HostChoice("on the interface '" + name + "'", (local) -> local.networkInterface().equals(name));
	}

	/**
	 * Selects the first address in a network.
	 * @param network the network
	 * @return the selector
	 */
	public static HostChoice inNetwork(CidrBlock network) {
		return new HostChoice("in the network " + network, (local) -> network.contains(local.address()));
	}

	/**
	 * Narrows this selector to replacements for a lost address. A replacement must have
	 * the same interface and IP version, because other members may be unable to reach any
	 * other address.
	 * @param name the name of the interface
	 * @param host the lost address
	 * @return the narrowed selector
	 */
	HostChoice insteadOf(String name, String host) {
		boolean isIpv4 = HostLiteral.address(host) instanceof Inet4Address;
		return new HostChoice(this.wish, (local) -> local.networkInterface().equals(name)
				&& local.address() instanceof Inet4Address == isIpv4 && this.isWished.test(local));
	}

	/**
	 * Selects an address. The result may change when the host's addresses change.
	 * @param all the addresses of this host
	 * @return the address as a URI host, or empty if no matching address is usable by
	 * other members
	 */
	Optional<String> find(List<LocalAddress> all) {
		return all.stream()
			.filter(this.isWished)
			.map(LocalAddress::address)
			.filter((address) -> !address.isLinkLocalAddress() && !address.isMulticastAddress()
					&& !address.isAnyLocalAddress())
			.min(Comparator.comparing((InetAddress address) -> !(address instanceof Inet4Address)))
			.map((address) -> LocalNetworks.withoutScope(address).getHostAddress());
	}

	/**
	 * Selects an address like {@link #find}, but fails if there is none.
	 * @param platform provides the addresses of this host
	 * @return the address as a URI host
	 * @throws NoAdvertisableAddressException if no address matches
	 */
	String get(Platform platform) {
		return find(platform.ownAddresses())
			.orElseThrow(() -> missing(platform, this.wish + " that other members could reach", ""));
	}

	/**
	 * Creates the exception for a failed selection. Its message lists all addresses of
	 * this host.
	 * @param platform provides the addresses of this host
	 * @param wish describes the required address
	 * @param remedy advice to append, or an empty string
	 */
	static NoAdvertisableAddressException missing(Platform platform, String wish, String remedy) {
		String others = platform.ownAddresses().stream().map(LocalAddress::toString).collect(Collectors.joining(", "));
		return new NoAdvertisableAddressException("This host has no address " + wish + ". Available addresses: "
				+ (others.isEmpty() ? "none" : others) + remedy);
	}

}
