package io.membership;

import org.jspecify.annotations.Nullable;

/**
 * A contact point through which a node joins the cluster. A seed is either the
 * {@linkplain MemberUri URI of a member} or a DNS name that the node resolves
 * periodically. All implementations are immutable and thread-safe. <pre class="code">
 * Seed member = Seed.parse("app1.example.com:3301");
 * Seed addresses = Seed.parse("dns:///app.example.com:3301");
 * Seed service = Seed.parse("dns+srv:///_membership._udp.example.com");
 * </pre>
 */
public sealed interface Seed permits MemberUri, AddressSeed, ServiceSeed {

	/**
	 * Parses a seed.
	 * @param text {@code host:port} for a {@link MemberUri}, {@code dns:///name} or
	 * {@code dns:///name:port} for an {@link AddressSeed}, or {@code
	 * dns+srv:///_service._udp.name} for a {@link ServiceSeed}
	 * @return the seed. Its string form equals the input, except that {@code dns:///name}
	 * gains the default port.
	 * @throws IllegalArgumentException if the text has none of these forms
	 */
	static Seed parse(String text) {
		Seed seed = tryParse(text);
		if (seed == null) {
			throw new IllegalArgumentException("'" + text + "' is not a seed: expected host:port, dns:///name,"
					+ " dns:///name:port or dns+srv:///_service._udp.name");
		}
		return seed;
	}

	private static @Nullable Seed tryParse(String text) {
		if (text.startsWith(AddressSeed.PREFIX)) {
			return AddressSeed.tryParse(text.substring(AddressSeed.PREFIX.length()));
		}
		if (text.startsWith(ServiceSeed.PREFIX)) {
			return ServiceSeed.tryParse(text.substring(ServiceSeed.PREFIX.length()));
		}
		return MemberUri.tryParse(text);
	}

}
