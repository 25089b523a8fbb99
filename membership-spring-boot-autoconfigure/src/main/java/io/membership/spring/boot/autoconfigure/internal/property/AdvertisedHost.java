package io.membership.spring.boot.autoconfigure.internal.property;

import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import io.membership.CidrBlock;
import io.membership.MemberUri;
import io.membership.MembershipBuilder;
import io.membership.MembershipException;
import io.membership.NoAdvertisableAddressException;
import io.membership.net.AddressBook;
import io.membership.spring.boot.autoconfigure.MembershipProperties;
import org.jspecify.annotations.Nullable;

import org.springframework.util.StringUtils;

import static io.membership.spring.boot.autoconfigure.internal.property.InvalidMembershipPropertyException.apply;

/**
 * The host by which others reach this node, in one of the ways in which properties can
 * say it.
 */
public final class AdvertisedHost {

	static final String HOST = "membership.advertise.host";

	static final String INTERFACE = "membership.advertise.interface";

	static final String NETWORK = "membership.advertise.network";

	private static final String ADDRESS = "membership.address";

	/** The property that says it, or {@code null} if none does. */
	private final @Nullable String property;

	private final String value;

	private final @Nullable String boundAddress;

	private AdvertisedHost(@Nullable String property, String value, @Nullable String boundAddress) {
		this.property = property;
		this.value = value;
		this.boundAddress = boundAddress;
	}

	/**
	 * Reads the properties. A placeholder with an empty default says that there is no
	 * value.
	 * @throws InvalidMembershipPropertyException if they contradict each other
	 */
	public static AdvertisedHost of(MembershipProperties properties) {
		Map<String, @Nullable String> wishes = new LinkedHashMap<>();
		wishes.put(HOST, properties.getAdvertise().getHost());
		wishes.put(INTERFACE, properties.getAdvertise().getInterface());
		wishes.put(NETWORK, properties.getAdvertise().getNetwork());
		wishes.values().removeIf((value) -> !StringUtils.hasText(value));
		List<String> set = List.copyOf(wishes.keySet());
		if (set.size() > 1) {
			throw new InvalidMembershipPropertyException(set.get(1), wishes.get(set.get(1)),
					"'" + set.get(0) + "' is set as well, and a node has only one address for others",
					"Keep one of " + set.stream().map((name) -> "'" + name + "'").collect(Collectors.joining(", "))
							+ ", and remove the others.");
		}
		String property = set.isEmpty() ? null : set.get(0);
		String value = (property != null) ? String.valueOf(wishes.get(property)).trim() : "";
		return new AdvertisedHost(property, value, properties.getAddress());
	}

	/** Tells the node what to bind, and how to find this host. */
	public void configure(MembershipBuilder builder) {
		apply(ADDRESS, StringUtils.hasText(this.boundAddress) ? this.boundAddress : null,
				(address) -> builder.bindAddress(checkHost(address)),
				"Use an address of this host, without a port; the port is 'membership.port'. Or remove the property to"
						+ " bind all addresses.");
		if (HOST.equals(this.property)) {
			apply(HOST, this.value, (host) -> builder.advertisedHost(checkHost(host)),
					"Use a host name or an IP address, without a port; the port is 'membership.advertise.port'.");
		}
		else if (INTERFACE.equals(this.property)) {
			builder.advertisedInterface(this.value);
		}
		else if (NETWORK.equals(this.property)) {
			apply(NETWORK, this.value, (network) -> builder.advertisedNetwork(CidrBlock.parse(network)),
					"Write the network as an IP address and the length of its prefix, for example 10.0.0.0/8 or"
							+ " fd00::/8.");
		}
	}

	/**
	 * Checks a name or an address.
	 * @throws IllegalArgumentException if it is none, or there is a port as well
	 */
	private static String checkHost(String host) {
		if (MemberUri.tryParse(host) != null) {
			throw new IllegalArgumentException("'" + host + "' is a host with a port");
		}
		MemberUri.of(host, 0);
		return host;
	}

	/**
	 * Looks up the names by which this node binds and is reached.
	 * @throws InvalidMembershipPropertyException if one of them does not resolve
	 */
	public void checkResolves(AddressBook.Lookup names) {
		checkResolves(names, ADDRESS, this.boundAddress, "The name does not resolve",
				"Set '" + ADDRESS + "' to an address of this host, or remove it to bind all of them.");
		if (HOST.equals(this.property)) {
			checkResolves(names, HOST, this.value,
					"The host '" + this.value + "' ('" + HOST
							+ "') does not resolve, so other members could not reach this node",
					"Set '" + HOST + "' to a name that resolves, or to an IP address of this host,"
							+ " or remove it to advertise one of this host's own addresses.");
		}
	}

	/** A literal IPv6 address is not looked up. */
	private static void checkResolves(AddressBook.Lookup names, String property, @Nullable String host, String reason,
			String remedy) {
		if (!StringUtils.hasText(host) || host.indexOf(':') >= 0) {
			return;
		}
		try {
			names.allByName(host);
		}
		catch (UnknownHostException ex) {
			throw new InvalidMembershipPropertyException(property, host, reason, remedy, ex);
		}
	}

	/** Returns what to say where there is no such address. */
	public RuntimeException missing(NoAdvertisableAddressException failure) {
		if (this.property == null) {
			return failure;
		}
		return invalid(failure, "Set '" + this.property + "' to one that this host has an address of, or '" + HOST
				+ "' to a name or an address by which others reach this node.");
	}

	/** Returns what to say where others cannot use the address. */
	public RuntimeException unroutable(MembershipException failure) {
		String remedy = "Set '" + HOST + "' to a name or an address by which others reach this host, or '" + INTERFACE
				+ "' or '" + NETWORK + "' to choose one of its addresses; in a mesh within this host, use seeds such"
				+ " as 127.0.0.1:3301.";
		if (this.property != null) {
			return invalid(failure, remedy);
		}
		return new InvalidMembershipPropertyException(ADDRESS, this.boundAddress, failure, "Remove '" + ADDRESS
				+ "' to bind all addresses, or set it to one that others reach. Or else: " + remedy);
	}

	private InvalidMembershipPropertyException invalid(Exception failure, String remedy) {
		return new InvalidMembershipPropertyException(String.valueOf(this.property), this.value, failure, remedy);
	}

}
