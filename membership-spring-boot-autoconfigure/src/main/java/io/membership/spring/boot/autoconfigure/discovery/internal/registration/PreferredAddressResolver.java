package io.membership.spring.boot.autoconfigure.discovery.internal.registration;

import java.net.InetAddress;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.cloud.commons.util.InetUtilsProperties;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * Finds the local address that the {@code spring.cloud.inetutils} properties select, as
 * other Spring Cloud registries do. Those properties are ignored if {@code
 * membership.advertise} sets a host, an interface or a network, because that setting is
 * more specific.
 */
public final class PreferredAddressResolver {

	private static final String ADVERTISE_PREFIX = "membership.advertise.";

	private final Environment environment;

	public PreferredAddressResolver(Environment environment) {
		this.environment = environment;
	}

	/**
	 * Returns the selected address. Returns {@code null} if the {@code
	 * spring.cloud.inetutils} properties are unset or ignored, or if no address matches
	 * them.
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
