package io.membership.spring.boot.autoconfigure.discovery;

import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.Map;

import io.membership.MemberUri;
import io.membership.spring.boot.autoconfigure.internal.service.ServiceDescription;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.web.context.reactive.ConfigurableReactiveWebEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * Where the actuator of this application is, in the words that Spring Boot Admin reads in
 * the metadata of an instance. Only what is not as it expects is told.
 */
final class LocalActuator {

	private static final String SERVER_SSL = "server.ssl";

	private static final String MANAGEMENT_SSL = "management.server.ssl";

	private static final String USUAL_HEALTH_PATH = "health";

	private final Environment environment;

	private final boolean inContainer;

	LocalActuator(Environment environment) {
		this(environment, false);
	}

	/**
	 * Creates a description.
	 * @param inContainer whether there is an actuator although no server announces its
	 * port
	 */
	LocalActuator(Environment environment, boolean inContainer) {
		this.environment = environment;
		this.inContainer = inContainer;
	}

	/** Returns its port if it has a server of its own. */
	@Nullable Integer ownPort() {
		int port = this.environment.getProperty("local.management.port", Integer.class, 0);
		return (port > 0 && port != this.environment.getProperty("local.server.port", Integer.class, 0)) ? port : null;
	}

	/**
	 * Tells whether the web server has SSL: anything about it switches it on, unless told
	 * not to.
	 */
	boolean isServerSecure() {
		return isSecure(SERVER_SSL);
	}

	/**
	 * Returns what has to be told.
	 * @param secure whether the application is called by https
	 * @param contextPath the path under which the application is called, if any
	 */
	Map<String, String> metadata(boolean secure, @Nullable String contextPath) {
		Map<String, String> metadata = new LinkedHashMap<>();
		if (!this.inContainer && property("local.management.port").isEmpty()) {
			return metadata;
		}
		String parent;
		if (ownPort() != null) {
			if (isOwnServerSecure() != secure) {
				metadata.put("management.scheme", secure ? "http" : "https");
			}
			InetAddress address = address();
			if (address != null) {
				metadata.put("management.address", MemberUri.of(address.getHostAddress(), 0).host());
			}
			parent = property("management.server.base-path");
		}
		else {
			parent = ((contextPath != null) ? contextPath : "") + "/"
					+ ((this.environment instanceof ConfigurableReactiveWebEnvironment) ? ""
							: property("spring.mvc.servlet.path"));
		}
		String path = clean(parent + "/"
				+ this.environment.getProperty("management.endpoints.web.base-path", ServiceDescription.ACTUATOR_PATH)
					.strip());
		if (!path.equals(ServiceDescription.ACTUATOR_PATH)) {
			metadata.put("management.context-path", path);
		}
		putPath(metadata, "health", USUAL_HEALTH_PATH);
		putPath(metadata, "prometheus", ServiceDescription.PROMETHEUS_PATH);
		return metadata;
	}

	private void putPath(Map<String, String> metadata, String endpoint, String usual) {
		String path = property("management.endpoints.web.path-mapping." + endpoint);
		if (!path.isEmpty() && !path.equals(usual)) {
			metadata.put(endpoint + ".path", path);
		}
	}

	private static String clean(String path) {
		String cleaned = ("/" + path).replaceAll("/+", "/");
		return (cleaned.length() > 1 && cleaned.endsWith("/")) ? cleaned.substring(0, cleaned.length() - 1) : cleaned;
	}

	/** A server of its own has the SSL of the web server unless it is given another. */
	private boolean isOwnServerSecure() {
		return isSecure(isBound(MANAGEMENT_SSL) ? MANAGEMENT_SSL : SERVER_SSL);
	}

	private boolean isSecure(String ssl) {
		return isBound(ssl) && this.environment.getProperty(ssl + ".enabled", Boolean.class, true);
	}

	private boolean isBound(String prefix) {
		return Binder.get(this.environment).bind(prefix, Bindable.mapOf(String.class, Object.class)).isBound();
	}

	/**
	 * Returns the address that its own server is bound to, if that is how others reach
	 * it. Where somebody says how others reach this host, that is right here, too.
	 */
	private @Nullable InetAddress address() {
		InetAddress address = address("management.server.address");
		if (address == null || address.isAnyLocalAddress() || address.equals(address("server.address"))) {
			return null;
		}
		String host = property("membership.discovery.host", "membership.advertise.host");
		if (address.isLoopbackAddress()) {
			return isLoopback(host.isEmpty() ? property("membership.address") : host) ? address : null;
		}
		return host.isEmpty() ? address : null;
	}

	private @Nullable InetAddress address(String property) {
		return Binder.get(this.environment).bind(property, InetAddress.class).orElse(null);
	}

	private static boolean isLoopback(String host) {
		return host.equals("localhost") || host.startsWith("127.") || host.equals("::1") || host.equals("[::1]");
	}

	/** Returns the first of some properties that says something, or nothing. */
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
