package io.membership.spring.boot.autoconfigure.internal.discovery.registration;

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
public final class PreferredAddressResolver {

	private static final String ADVERTISE_PREFIX = "membership.advertise.";

	private final Environment environment;

	public PreferredAddressResolver(Environment environment) {
		this.environment = environment;
	}

	/**
	 * Returns the address, or {@code null} if no preference applies or no address
	 * matches.
	 */
	public @Nullable String resolve() {
		InetUtilsProperties preferences = Binder.get(this.environment)
			.bindOrCreate(InetUtilsProperties.PREFIX, InetUtilsProperties.class);
		if (hasAdvertiseProperty("host") || hasAdvertiseProperty("interface") || hasAdvertiseProperty("network")
				|| !(preferences.isUseOnlySiteLocalInterfaces() || !preferences.getIgnoredInterfaces().isEmpty()
						|| !preferences.getPreferredNetworks().isEmpty())) {
			return null;
		}
		try (InetUtils inetUtils = new InetUtils(preferences)) {
			InetAddress address = inetUtils.findFirstNonLoopbackAddress();
			return (address != null && !address.isLoopbackAddress()) ? address.getHostAddress() : null;
		}
	}

	private boolean hasAdvertiseProperty(String name) {
		return StringUtils.hasText(this.environment.getProperty(ADVERTISE_PREFIX + name));
	}

}
