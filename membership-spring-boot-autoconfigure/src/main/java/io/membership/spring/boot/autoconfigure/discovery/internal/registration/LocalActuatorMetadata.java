package io.membership.spring.boot.autoconfigure.discovery.internal.registration;

import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.Map;

import io.membership.MemberUri;
import io.membership.spring.boot.autoconfigure.discovery.internal.metadata.ServiceDescription;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.web.context.reactive.ConfigurableReactiveWebEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * Describes the location of this application's actuator, using the instance metadata keys
 * that Spring Boot Admin reads. Values that match Spring Boot Admin's defaults are
 * omitted.
 */
public final class LocalActuatorMetadata {

	private static final String SERVER_SSL = "server.ssl";

	private static final String MANAGEMENT_SSL = "management.server.ssl";

	private static final String DEFAULT_HEALTH_PATH = "health";

	private final Environment environment;

	private final boolean inContainer;

	private final boolean isNodeConfinedToLoopback;

	/**
	 * Creates an instance that reads the given environment.
	 * @param inContainer whether the actuator runs in an external servlet container,
	 * where {@code local.management.port} is not set
	 */
	public LocalActuatorMetadata(Environment environment, boolean inContainer, boolean isNodeConfinedToLoopback) {
		this.environment = environment;
		this.inContainer = inContainer;
		this.isNodeConfinedToLoopback = isNodeConfinedToLoopback;
	}

	/**
	 * Returns the port of the separate management server, or {@code null} if there is
	 * none.
	 */
	public @Nullable Integer separatePort() {
		int port = this.environment.getProperty("local.management.port", Integer.class, 0);
		return (port > 0 && port != this.environment.getProperty("local.server.port", Integer.class, 0)) ? port : null;
	}

	/**
	 * Returns whether the web server uses SSL. Any {@code server.ssl} property enables
	 * SSL unless {@code server.ssl.enabled} is {@code false}.
	 */
	public boolean isServerSecure() {
		return isSecure(SERVER_SSL);
	}

	/**
	 * Returns the metadata entries to publish.
	 * @param secure whether the application is called over HTTPS
	 * @param contextPath the application's context path, or {@code null}
	 */
	public Map<String, String> metadata(boolean secure, @Nullable String contextPath) {
		Map<String, String> metadata = new LinkedHashMap<>();
		if (!this.inContainer && property("local.management.port").isEmpty()) {
			return metadata;
		}
		String parentPath;
		if (separatePort() != null) {
			if (isManagementServerSecure() != secure) {
				metadata.put("management.scheme", secure ? "http" : "https");
			}
			InetAddress address = address();
			if (address != null) {
				metadata.put("management.address", MemberUri.of(address.getHostAddress(), 0).host());
			}
			parentPath = property("management.server.base-path");
		}
		else {
			parentPath = ((contextPath != null) ? contextPath : "") + "/"
					+ ((this.environment instanceof ConfigurableReactiveWebEnvironment) ? ""
							: property("spring.mvc.servlet.path"));
		}
		String path = normalizePath(parentPath + "/"
				+ this.environment.getProperty("management.endpoints.web.base-path", ServiceDescription.ACTUATOR_PATH)
					.strip());
		if (!path.equals(ServiceDescription.ACTUATOR_PATH)) {
			metadata.put("management.context-path", path);
		}
		putPath(metadata, "health", DEFAULT_HEALTH_PATH);
		putPath(metadata, "prometheus", ServiceDescription.PROMETHEUS_PATH);
		return metadata;
	}

	private void putPath(Map<String, String> metadata, String endpoint, String defaultPath) {
		String path = property("management.endpoints.web.path-mapping." + endpoint);
		if (!path.isEmpty() && !path.equals(defaultPath)) {
			metadata.put(endpoint + ".path", path);
		}
	}

	private static String normalizePath(String path) {
		String normalized = ("/" + path).replaceAll("/+", "/");
		return (normalized.length() > 1 && normalized.endsWith("/")) ? normalized.substring(0, normalized.length() - 1)
				: normalized;
	}

	/**
	 * Returns whether the separate management server uses SSL. If that server has no SSL
	 * settings of its own, it inherits the web server's settings.
	 */
	private boolean isManagementServerSecure() {
		return isSecure(hasPropertiesUnder(MANAGEMENT_SSL) ? MANAGEMENT_SSL : SERVER_SSL);
	}

	private boolean isSecure(String ssl) {
		return hasPropertiesUnder(ssl) && this.environment.getProperty(ssl + ".enabled", Boolean.class, true);
	}

	private boolean hasPropertiesUnder(String prefix) {
		return Binder.get(this.environment).bind(prefix, Bindable.mapOf(String.class, Object.class)).isBound();
	}

	/**
	 * Returns the address to publish for the separate management server, or {@code null}
	 * if callers should use the application's host.
	 * <p>
	 * The result is the management server's bind address, except in these cases:
	 * <ul>
	 * <li>The bind address is unset, is a wildcard address, or equals the web server's
	 * address.</li>
	 * <li>The bind address is a loopback address, but the application's host is not.</li>
	 * <li>The bind address is not a loopback address, and the application's host is
	 * explicitly configured.</li>
	 * </ul>
	 */
	private @Nullable InetAddress address() {
		InetAddress address = address("management.server.address");
		if (address == null || address.isAnyLocalAddress() || address.equals(address("server.address"))) {
			return null;
		}
		String host = property("membership.discovery.host", "membership.advertise.host");
		if (address.isLoopbackAddress()) {
			String applicationHost = host.isEmpty() ? property("membership.address") : host;
			return (isLoopback(applicationHost) || (applicationHost.isEmpty() && this.isNodeConfinedToLoopback))
					? address : null;
		}
		return host.isEmpty() ? address : null;
	}

	private @Nullable InetAddress address(String property) {
		return Binder.get(this.environment).bind(property, InetAddress.class).orElse(null);
	}

	private static boolean isLoopback(String host) {
		return host.equals("localhost") || host.startsWith("127.") || host.equals("::1") || host.equals("[::1]");
	}

	/** Returns the first non-blank value among the properties, or an empty string. */
	private String property(String... names) {
		for (String name : names) {
			String value = this.environment.getProperty(name);
			if (StringUtils.hasText(value)) {
				return value.strip();
			}
		}
		return "";
	}

}
