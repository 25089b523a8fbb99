package io.membership.spring.boot.autoconfigure.internal.service;

import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.membership.Member;
import io.membership.MemberUri;
import io.membership.Membership;
import org.jspecify.annotations.Nullable;

/**
 * What a member says about the service that it offers, in one entry of its payload.
 * Immutable.
 *
 * @param service the id of the service
 * @param host the host at which the service is reached, or {@code null} for the host of
 * the member's URI
 * @param port the TCP port, or {@code null} if nothing can be called
 * @param secure whether the scheme is https rather than http
 * @param managementPort the TCP port of the actuator if that is another one
 * @param contextPath the path under which everything is found, or {@code null} for the
 * root
 * @param zone where the instance runs
 * @param version the version of the application
 * @param state whether the instance wants to be called
 * @param metadata anything else, sorted by name
 */
public record ServiceDescription(String service, @Nullable String host, @Nullable Integer port, boolean secure,
		@Nullable Integer managementPort, @Nullable String contextPath, @Nullable String zone, @Nullable String version,
		ServiceState state, Map<String, String> metadata) {

	/** Name of the entry in the payload. */
	public static final String PAYLOAD_KEY = "discovery";

	/** Where the actuator is, unless the metadata say something else. */
	public static final String ACTUATOR_PATH = "/actuator";

	/** Default path of the Prometheus endpoint, relative to the actuator's base path. */
	public static final String PROMETHEUS_PATH = "prometheus";

	/** Key of the context path in the metadata of a service instance. */
	public static final String CONTEXT_PATH_KEY = "context-path";

	/** A time that all programs can show: in the year 2106. */
	private static final long LATEST_SECONDS = (1L << 32) - 1;

	public ServiceDescription {
		metadata = Collections.unmodifiableMap(new TreeMap<>(metadata));
	}

	/** Reads what a member says about itself, which may be anything. */
	public static @Nullable ServiceDescription of(Member member) {
		return fromPayload(member.payload().get(PAYLOAD_KEY));
	}

	/** Returns the id of the service that a member offers, if any. */
	public static @Nullable String nameOf(Member member) {
		ServiceDescription description = of(member);
		return (description != null) ? description.service() : null;
	}

	/** Returns what a member gives as its zone, even if the rest makes no sense. */
	public static @Nullable Object zoneOf(Member member) {
		return field(member, Field.ZONE);
	}

	/** Returns when the process of a member began, by its own clock, if it tells that. */
	public static @Nullable Instant startOf(Member member) {
		long seconds = (field(member, Field.BEGUN) instanceof Number number) ? number.longValue() : 0;
		return (seconds > 0 && seconds <= LATEST_SECONDS) ? Instant.ofEpochSecond(seconds) : null;
	}

	private static @Nullable Object field(Member member, String name) {
		return (member.payload().get(PAYLOAD_KEY) instanceof Map<?, ?> map) ? map.get(name) : null;
	}

	/** Tells whether there is something to call, and it wants to be called. */
	public boolean isCallable() {
		return this.port != null && this.state == ServiceState.UP;
	}

	/** Returns where the application of a member is. */
	public Location application(MemberUri member) {
		return new Location(this.secure ? "https" : "http", (this.host != null) ? this.host : member.host(),
				(this.port != null) ? this.port : 0, (this.contextPath != null) ? this.contextPath : "");
	}

	/** Returns where its actuator is, which the metadata say as for Spring Boot Admin. */
	public Location actuator(MemberUri member) {
		Location application = application(member);
		return new Location(metadata("management.scheme", application.scheme()),
				metadata("management.address", application.host()),
				(this.port != null && this.managementPort != null) ? this.managementPort : application.port(),
				metadata("management.context-path", ACTUATOR_PATH));
	}

	/** Returns one of the metadata in either of the usual spellings, or a default. */
	public String metadata(String name, String usual) {
		return Stream.of(name, name.replace('.', '-'))
			.map(this.metadata::get)
			.filter((text) -> text != null && !text.isBlank())
			.findFirst()
			.orElse(usual);
	}

	/**
	 * Returns the value of the entry. What is absent is left out, and the state always
	 * takes the same room, so that a payload that fits goes on to fit.
	 */
	public Map<String, Object> toPayload() {
		Map<String, Object> payload = new LinkedHashMap<>();
		payload.put(Field.SERVICE, this.service);
		payload.put(Field.STATE, this.state.code());
		put(payload, Field.HOST, this.host);
		put(payload, Field.PORT, this.port);
		put(payload, Field.TLS, this.secure ? Boolean.TRUE : null);
		put(payload, Field.MANAGEMENT_PORT, this.managementPort);
		put(payload, Field.CONTEXT_PATH, this.contextPath);
		put(payload, Field.ZONE, this.zone);
		put(payload, Field.VERSION, this.version);
		put(payload, Field.METADATA, this.metadata.isEmpty() ? null : this.metadata);
		return payload;
	}

	/** Makes this what a node of this process says about itself. */
	public void tell(Membership node) {
		Map<String, Object> payload = toPayload();
		payload.put(Field.BEGUN, TimeUnit.MILLISECONDS.toSeconds(ManagementFactory.getRuntimeMXBean().getStartTime()));
		node.setPayload(PAYLOAD_KEY, payload);
	}

	private static void put(Map<String, Object> payload, String key, @Nullable Object value) {
		if (value != null) {
			payload.put(key, value);
		}
	}

	/**
	 * Reads the value of the entry, which anybody may have written.
	 * @param value any value
	 * @return the description, or {@code null} if the value is none
	 */
	public static @Nullable ServiceDescription fromPayload(@Nullable Object value) {
		if (!(value instanceof Map<?, ?> map)) {
			return null;
		}
		DescriptionReader reader = new DescriptionReader(map);
		ServiceDescription description = new ServiceDescription(reader.required(Field.SERVICE), reader.host(Field.HOST),
				reader.port(Field.PORT), reader.flag(Field.TLS), reader.port(Field.MANAGEMENT_PORT),
				reader.text(Field.CONTEXT_PATH), reader.text(Field.ZONE), reader.text(Field.VERSION),
				reader.state(Field.STATE), reader.texts(Field.METADATA));
		return reader.isSound() ? description : null;
	}

	/** Names of the values, short because every member repeats them. */
	static final class Field {

		static final String SERVICE = "s";

		static final String STATE = "a";

		static final String HOST = "h";

		static final String PORT = "p";

		static final String TLS = "t";

		static final String MANAGEMENT_PORT = "m";

		static final String CONTEXT_PATH = "c";

		static final String ZONE = "z";

		static final String VERSION = "v";

		static final String METADATA = "d";

		/** When the process began, for people; not a part of what is called. */
		static final String BEGUN = "b";

		private Field() {
		}

	}

	/**
	 * Where something is called.
	 *
	 * @param scheme the scheme of its URLs
	 * @param host its host, IPv6 addresses in brackets
	 * @param port its port, 0 if there is none
	 * @param path what its paths begin with
	 */
	public record Location(String scheme, String host, int port, String path) {

		/** What a browser may open: other schemes run programs. */
		private static final Set<String> SCHEMES = Set.of("http", "https");

		/** Returns a link for people, if there is one that leads where it seems to. */
		public @Nullable URI link() {
			try {
				URI uri = new URI(this.scheme, null, this.host, this.port, ("/" + this.path).replaceAll("/+", "/"),
						null, null);
				return (this.port > 0 && SCHEMES.contains(this.scheme) && this.host.equals(uri.getHost())) ? uri : null;
			}
			catch (URISyntaxException ex) {
				return null;
			}
		}

	}

}
