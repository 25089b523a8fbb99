package io.membership.spring.boot.autoconfigure.internal.property;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.regex.Pattern;

import io.membership.CidrBlock;
import io.membership.MemberUri;
import io.membership.Seed;
import io.membership.spring.boot.autoconfigure.MembershipProperties;

/**
 * Reads properties that list seeds, members or networks, and says which element is to
 * blame when that fails.
 */
public final class ListProperties {

	private static final String OWN_PORT = " A host without a port has that of this node, unless that is 0.";

	/** Neither a lone number, which is rather a port, nor a part of an address. */
	private static final Pattern HOST = Pattern.compile("(?![\\d.]+$)[\\w.-]+|\\d+(?:\\.\\d+){3}|\\[.*]");

	private ListProperties() {
	}

	public static List<Seed> seeds(MembershipProperties properties) {
		return seeds(properties, () -> ownPort(properties));
	}

	/** The port is asked for only if a seed has none. */
	public static List<Seed> seeds(MembershipProperties properties, IntSupplier ownPort) {
		return parse("membership.seeds", properties.getSeeds(), (text) -> Seed.parse(withPort(text, ownPort)),
				(ex) -> "It is not of the form host:port, dns:///name or dns+srv:///name",
				"Write a member as host:port with a port from 1 to 65535, IPv6 addresses in brackets, for example"
						+ " [::1]:3301; a name with the addresses of members as dns:///mesh.example.com or"
						+ " dns:///mesh.example.com:3301; and a service in DNS without a port, as"
						+ " dns+srv:///_membership._udp.example.com. There are always three slashes. Commas separate members."
						+ OWN_PORT);
	}

	public static List<MemberUri> allowedMembers(MembershipProperties properties) {
		return parse("membership.allowed-members", properties.getAllowedMembers(),
				(text) -> MemberUri.parse(withPort(text, () -> ownPort(properties))),
				(ex) -> "It is not of the form host:port",
				"Write each member as host:port with a port from 1 to 65535, IPv6 addresses in brackets,"
						+ " for example [::1]:3301. Commas separate members." + OWN_PORT);
	}

	public static List<CidrBlock> allowedNetworks(MembershipProperties properties) {
		return parse("membership.allowed-networks", properties.getAllowedNetworks(), CidrBlock::parse,
				Throwable::getMessage,
				"Write each network as an IP address and the length of its prefix, for example 10.0.0.0/8 or"
						+ " fd00::/8, or as one IP address; or remove 'membership.allowed-networks' to allow all.");
	}

	/** Others are reached as this node is. */
	private static int ownPort(MembershipProperties properties) {
		return Objects.requireNonNullElse(properties.getAdvertise().getPort(), properties.getPort());
	}

	private static String withPort(String text, IntSupplier ownPort) {
		return HOST.matcher(text).matches() ? text + ":" + ownPort.getAsInt() : text;
	}

	private static <T> List<T> parse(String property, List<String> values, Function<String, T> parser,
			Function<Exception, String> reason, String remedy) {
		List<T> parsed = new ArrayList<>(values.size());
		for (int i = 0; i < values.size(); i++) {
			String value = values.get(i).trim();
			try {
				parsed.add(parser.apply(value));
			}
			catch (IllegalArgumentException ex) {
				throw new InvalidMembershipPropertyException(property + "[" + i + "]", value, reason.apply(ex), remedy,
						ex);
			}
		}
		return List.copyOf(parsed);
	}

}
