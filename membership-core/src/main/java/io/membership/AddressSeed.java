package io.membership;

import io.membership.support.Defaults;
import org.jspecify.annotations.Nullable;

/**
 * A seed that resolves a DNS name to the IPv4 and IPv6 addresses of members, for example
 * a Kubernetes headless service. The text form is {@code dns:///name:port}. The node
 * contacts every address, so members do not have to advertise this name.
 *
 * @param name the DNS name
 * @param port the UDP port that all of these members use, 1 to 65535
 */
public record AddressSeed(String name, int port) implements Seed {

	static final String PREFIX = "dns:///";

	/**
	 * Creates a seed.
	 * @throws IllegalArgumentException if the name is malformed or the port is out of
	 * range
	 */
	public AddressSeed {
		MemberUri.parse(name + ":" + port);
	}

	/**
	 * Creates a seed with the default port, {@value MembershipBuilder#DEFAULT_PORT}.
	 * @param name the DNS name
	 * @throws IllegalArgumentException if the name is malformed
	 */
	public AddressSeed(String name) {
		this(name, Defaults.PORT);
	}

	/**
	 * Parses {@code name} or {@code name:port}. Returns {@code null} if the text is
	 * malformed.
	 */
	static @Nullable AddressSeed tryParse(String text) {
		boolean hasPort = text.lastIndexOf(':') > text.lastIndexOf(']');
		MemberUri uri = MemberUri.tryParse(hasPort ? text : text + ":" + Defaults.PORT);
		return (uri != null) ? new AddressSeed(uri.host(), uri.port()) : null;
	}

	/**
	 * Returns this seed in the form that {@link Seed#parse} accepts.
	 * @return {@code dns:///name:port}
	 */
	@Override
	public String toString() {
		return PREFIX + this.name + ":" + this.port;
	}

}
