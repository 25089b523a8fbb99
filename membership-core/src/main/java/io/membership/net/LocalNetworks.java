package io.membership.net;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The networks that this host is attached to. */
public final class LocalNetworks {

	private static final Logger logger = LoggerFactory.getLogger(LocalNetworks.class);

	/**
	 * What Docker, Podman, LXC, libvirt and Kubernetes call interfaces that lead to no
	 * other host.
	 */
	private static final Pattern INWARD = Pattern.compile(
			"(docker|podman|cni|cni-podman|virbr|lxcbr|lxdbr|kube-ipvs)\\d+|docker_gwbridge|br-\\p{XDigit}{12}|nodelocaldns");

	/** {@code IFA_F_TEMPORARY}, {@code IFA_F_DADFAILED} and {@code IFA_F_DEPRECATED}. */
	private static final int FLEETING = 0x01 | 0x08 | 0x20;

	private LocalNetworks() {
	}

	/**
	 * Returns where to broadcast to.
	 * @return for every IPv4 address of an interface that is up the broadcast address of
	 * its network, or the address itself where the network has none
	 */
	public static List<InetAddress> broadcastAddresses() {
		List<InetAddress> addresses = new ArrayList<>();
		for (NetworkInterface networkInterface : interfaces()) {
			for (InterfaceAddress address : networkInterface.getInterfaceAddresses()) {
				if (address.getAddress() instanceof Inet4Address) {
					addresses.add((address.getBroadcast() != null) ? address.getBroadcast() : address.getAddress());
				}
			}
		}
		return addresses;
	}

	/**
	 * Returns an address by which other hosts can reach this one: of the first interface
	 * that has one, IPv4 before IPv6, and without the name of the interface. Bridges of
	 * containers come last.
	 * @return the address, or nothing if there is only loopback
	 */
	public static Optional<InetAddress> ownAddress() {
		return ownAddress(ownAddresses());
	}

	static Optional<InetAddress> ownAddress(List<LocalAddress> all) {
		return all.stream()
			.filter((local) -> isForOthers(local.address()))
			.min(Comparator.comparing(LocalNetworks::isInward)
				.thenComparing((local) -> !(local.address() instanceof Inet4Address)))
			.map((local) -> withoutScope(local.address()));
	}

	private static boolean isForOthers(InetAddress address) {
		return !address.isLoopbackAddress() && !address.isLinkLocalAddress() && !address.isMulticastAddress()
				&& !address.isAnyLocalAddress();
	}

	/**
	 * Tells whether an address is for containers, so that each host may have the same.
	 */
	static boolean isInward(LocalAddress local) {
		return INWARD.matcher(local.networkInterface()).matches();
	}

	/**
	 * Returns the addresses of all interfaces that are up, those of the first one first,
	 * and those that will not last at the end.
	 * @return the addresses
	 */
	static List<LocalAddress> ownAddresses() {
		List<LocalAddress> all = interfaces().stream()
			.sorted(Comparator.comparingInt(NetworkInterface::getIndex))
			.flatMap((networkInterface) -> networkInterface.inetAddresses()
				.map((address) -> new LocalAddress(networkInterface.getName(), address)))
			.toList();
		return lastingFirst(all, Path.of("/proc/net/if_inet6"));
	}

	/**
	 * Puts temporary addresses (RFC 8981) and outdated ones last. Java does not know
	 * which they are, and only Linux tells.
	 * @param table a line for each address of IPv6, with its flags in the fifth field
	 */
	static List<LocalAddress> lastingFirst(List<LocalAddress> all, Path table) {
		try (Stream<String> lines = Files.lines(table, StandardCharsets.ISO_8859_1)) {
			Set<String> fleeting = lines.map((line) -> line.split(" +", -1))
				.filter((fields) -> (Integer.parseInt(fields[4], 16) & FLEETING) != 0)
				.map((fields) -> fields[0])
				.collect(Collectors.toSet());
			return all.stream()
				.sorted(Comparator
					.comparing((local) -> fleeting.contains(HexFormat.of().formatHex(local.address().getAddress()))))
				.toList();
		}
		catch (IOException | RuntimeException ex) {
			logger.debug("Nobody knows which addresses are temporary: {}", ex.toString());
			return all;
		}
	}

	/**
	 * Tells whether other hosts can reach an address at all: link-local addresses of IPv6
	 * only mean something together with an interface.
	 */
	static boolean isRoutable(InetAddress address) {
		boolean isOnSomeLink = address instanceof Inet6Address ipv6 && ipv6.isLinkLocalAddress()
				&& ipv6.getScopeId() == 0 && ipv6.getScopedInterface() == null;
		return !address.isLoopbackAddress() && !address.isAnyLocalAddress() && !isOnSomeLink;
	}

	/**
	 * Returns an address as others may write it. Java notes at every IPv6 address of an
	 * interface which one it is, but that name means something only on this host.
	 */
	static InetAddress withoutScope(InetAddress address) {
		try {
			return InetAddress.getByAddress(address.getAddress());
		}
		catch (UnknownHostException ex) {
			throw new IllegalArgumentException("An address has the length of an address", ex);
		}
	}

	private static List<NetworkInterface> interfaces() {
		try {
			return NetworkInterface.networkInterfaces().filter(LocalNetworks::isUp).toList();
		}
		catch (SocketException ex) {
			logger.warn("The network interfaces cannot be listed: {}", ex.getMessage());
			return List.of();
		}
	}

	/** Those of containers come and go, so one may be gone since it was listed. */
	static boolean isUp(NetworkInterface listed) {
		try {
			return listed.isUp();
		}
		catch (SocketException ex) {
			logger.debug("The network interface {} is left out", listed.getName(), ex);
			return false;
		}
	}

}
