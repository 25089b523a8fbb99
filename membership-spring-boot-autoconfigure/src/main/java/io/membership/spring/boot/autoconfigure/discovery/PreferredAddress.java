package io.membership.spring.boot.autoconfigure.discovery;

import java.net.InetAddress;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.cloud.commons.util.InetUtilsProperties;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * Finds the local address that the {@code spring.cloud.inetutils} properties select, as
 * other Spring Cloud registries do. The {@code membership.advertise} properties are more
 * specific and take precedence.
 */
final class PreferredAddress {

	private static final String ADVERTISE = "membership.advertise.";

	private final Environment environment;

	PreferredAddress(Environment environment) {
		this.environment = environment;
	}

	/**
	 * Returns the address, or {@code null} if no preference applies or no address
	 * matches.
	 */
	@Nullable String find() {
		InetUtilsProperties wishes = Binder.get(this.environment)
			.bindOrCreate(InetUtilsProperties.PREFIX, InetUtilsProperties.class);
		if (isAdvertised("host") || isAdvertised("interface") || isAdvertised("network")
				|| !(wishes.isUseOnlySiteLocalInterfaces() || !wishes.getIgnoredInterfaces().isEmpty()
						|| !wishes.getPreferredNetworks().isEmpty())) {
			return null;
		}
		try (InetUtils addresses = new InetUtils(wishes)) {
			InetAddress address = addresses.findFirstNonLoopbackAddress();
			return (address != null && !address.isLoopbackAddress()) ? address.getHostAddress() : null;
		}
	}

	private boolean isAdvertised(String name) {
		return StringUtils.hasText(this.environment.getProperty(ADVERTISE + name));
	}

}
