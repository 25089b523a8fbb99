package io.membership.spring.boot.autoconfigure.discovery;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;

import jakarta.servlet.ServletContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.util.ClassUtils;
import org.springframework.web.context.WebApplicationContext;

/**
 * The web server of one context of this application: its own, or the servlet container in
 * which it is deployed.
 *
 * @param context whose requests it takes
 * @param port its port, unless a container does not tell it
 * @param secure whether a container has TLS there; {@code null} where properties say that
 * @param contextPath the path in a container; {@code null} where properties say that
 */
record LocalServer(ApplicationContext context, @Nullable Integer port, @Nullable Boolean secure,
		@Nullable String contextPath) {

	private static final Logger logger = LoggerFactory.getLogger(LocalServer.class);

	private static final boolean EMBEDDED = isPresent(
			"org.springframework.boot.web.server.context.WebServerInitializedEvent");

	private static final boolean SERVLETS = isPresent("jakarta.servlet.ServletContext")
			&& isPresent("org.springframework.web.context.WebApplicationContext");

	static boolean isAnnouncedBy(Class<?> eventType) {
		return EMBEDDED && WebServerInitializedEvent.class.isAssignableFrom(eventType);
	}

	/** Returns the server that an event announces, unless it is that of the actuator. */
	static @Nullable LocalServer announcedBy(ApplicationEvent event) {
		return EMBEDDED ? Embedded.of(event) : null;
	}

	/**
	 * Returns the servlet container in which a context is deployed, or {@code null} if
	 * there is none. The two configured values select the connector if the container has
	 * several.
	 * @param configuredPort the value of {@code membership.discovery.port}
	 * @param configuredSecure the value of {@code membership.discovery.secure}
	 */
	static @Nullable LocalServer containerOf(ApplicationContext context, @Nullable Integer configuredPort,
			@Nullable Boolean configuredSecure) {
		return (SERVLETS && !context.getEnvironment().containsProperty("local.server.port"))
				? Container.of(context, configuredPort, configuredSecure) : null;
	}

	/** No property tells that in a container. */
	boolean isContainerWithActuator() {
		return this.contextPath != null && this.context.containsBean("webEndpointDiscoverer");
	}

	private static boolean isPresent(String type) {
		return ClassUtils.isPresent(type, LocalServer.class.getClassLoader());
	}

	/** Needs the classes of Spring Boot's web servers. */
	private static final class Embedded {

		static @Nullable LocalServer of(ApplicationEvent event) {
			if (event instanceof WebServerInitializedEvent started && started.getWebServer().getPort() > 0
					&& !"management".equals(started.getApplicationContext().getServerNamespace())) {
				return new LocalServer(started.getApplicationContext(), started.getWebServer().getPort(), null, null);
			}
			return null;
		}

	}

	/**
	 * Needs the Servlet API, which tells the path but no port. Tomcat tells its ports by
	 * JMX.
	 */
	private static final class Container {

		static @Nullable LocalServer of(ApplicationContext context, @Nullable Integer configuredPort,
				@Nullable Boolean configuredSecure) {
			ServletContext servlets = (context instanceof WebApplicationContext web) ? web.getServletContext() : null;
			if (servlets == null || "MockServletContext".equals(servlets.getServerInfo())) {
				return null;
			}
			List<LocalServer> fitting = connectors(context, servlets);
			if (configuredPort != null) {
				fitting.removeIf((server) -> !Objects.equals(server.port(), configuredPort));
			}
			else if (fitting.size() > 1) {
				Boolean secure = Boolean.TRUE.equals(configuredSecure);
				fitting.removeIf((server) -> !secure.equals(server.secure()));
			}
			if (fitting.size() == 1) {
				return fitting.get(0);
			}
			if (configuredPort == null) {
				logger.warn(
						"Nobody finds this application as a service, because {} tells no single HTTP port. Set"
								+ " 'membership.discovery.port', and 'membership.discovery.secure' if it has TLS.",
						servlets.getServerInfo());
			}
			return new LocalServer(context, null, null, servlets.getContextPath());
		}

		private static List<LocalServer> connectors(ApplicationContext context, ServletContext servlets) {
			List<LocalServer> found = new ArrayList<>();
			try {
				MBeanServer jmx = ManagementFactory.getPlatformMBeanServer();
				// "Catalina/localhost": each engine has connectors of its own
				String engine = servlets.getVirtualServerName().replaceFirst("/.*", "");
				for (ObjectName name : jmx.queryNames(new ObjectName(engine + ":type=Connector,*"), null)) {
					int bound = (Integer) jmx.getAttribute(name, "localPort");
					int port = (bound > 0) ? bound : (Integer) jmx.getAttribute(name, "portWithOffset");
					if (port > 0 && !jmx.getAttribute(name, "protocol")
						.toString()
						.toLowerCase(Locale.ROOT)
						.contains("ajp")) {
						found.add(new LocalServer(context, port,
								Boolean.TRUE.equals(jmx.getAttribute(name, "SSLEnabled")), servlets.getContextPath()));
					}
				}
			}
			catch (JMException | RuntimeException ex) {
				logger.debug("The container does not tell its ports", ex);
				found.clear();
			}
			return found;
		}

	}

}
