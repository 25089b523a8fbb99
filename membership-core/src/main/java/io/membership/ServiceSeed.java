package io.membership;

import org.jspecify.annotations.Nullable;

/**
 * A seed that reads the hosts and ports of members from DNS SRV records (RFC 2782). The
 * text form is {@code dns+srv:///_service._udp.name}. The priorities and weights of the
 * records are ignored.
 *
 * @param name the fully qualified service name; no search domain is appended
 */
public record ServiceSeed(String name) implements Seed {

	static final String PREFIX = "dns+srv:///";

	/**
	 * Creates a seed.
	 * @throws IllegalArgumentException if the name is malformed
	 */
	public ServiceSeed {
		MemberUri.of(name, 0);
	}

	static @Nullable ServiceSeed tryParse(String text) {
		boolean isName = text.indexOf(':') < 0 && MemberUri.tryParse(text + ":" + MemberUri.MAX_PORT) != null;
		return isName ? new ServiceSeed(text) : null;
	}

	/**
	 * Returns this seed in the form that {@link Seed#parse} accepts.
	 * @return {@code dns+srv:///} followed by the name
	 */
	@Override
	public String toString() {
		return PREFIX + this.name;
	}

}
