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
 * The web server of one application context: either an embedded server or the servlet
 * container in which the application is deployed.
 *
 * @param context the context whose requests the server handles
 * @param port the port, or {@code null} if the container does not expose it
 * @param secure whether the container's connector uses TLS, or {@code null} if properties
 * determine this
 * @param contextPath the context path in the container, or {@code null} if properties
 * determine it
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

	/**
	 * Returns the embedded server whose start the event reports. Returns {@code null} for
	 * the management server and for other events.
	 */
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

	/**
	 * Checks for the actuator by its bean, because no property reveals it in a container.
	 */
	boolean isContainerWithActuator() {
		return this.contextPath != null && this.context.containsBean("webEndpointDiscoverer");
	}

	private static boolean isPresent(String type) {
		return ClassUtils.isPresent(type, LocalServer.class.getClassLoader());
	}

	/**
	 * Nested so that it is loaded only if Spring Boot's web server classes are present.
	 */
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
	 * Nested so that it is loaded only if the Servlet API is present. That API provides
	 * the context path but no port, so this class reads Tomcat's connectors over JMX.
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
				logger.warn("This application cannot be discovered because {} does not report exactly one HTTP port."
						+ " Set 'membership.discovery.port', and 'membership.discovery.secure' if that port uses TLS.",
						servlets.getServerInfo());
			}
			return new LocalServer(context, null, null, servlets.getContextPath());
		}

		private static List<LocalServer> connectors(ApplicationContext context, ServletContext servlets) {
			List<LocalServer> found = new ArrayList<>();
			try {
				MBeanServer jmx = ManagementFactory.getPlatformMBeanServer();
				// The name has the form "Catalina/localhost", and each engine has its own
				// connectors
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
				logger.debug("Cannot read the servlet container's ports over JMX", ex);
				found.clear();
			}
			return found;
		}

	}

}
