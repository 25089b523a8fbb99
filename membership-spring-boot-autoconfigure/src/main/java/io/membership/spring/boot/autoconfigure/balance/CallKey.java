package io.membership.spring.boot.autoconfigure.balance;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.membership.spring.boot.autoconfigure.discovery.MembershipDiscoveryProperties;
import io.membership.spring.boot.autoconfigure.internal.property.InvalidMembershipPropertyException;
import org.jspecify.annotations.Nullable;

import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.http.HttpHeaders;

/**
 * Extracts the affinity key of a request from an attribute, a header or a cookie. The
 * result does not depend on which HTTP client sends the request. Thread-safe.
 */
final class CallKey {

	/** The syntax of header and cookie names (RFC 9110, 5.6.2). */
	private static final Pattern TOKEN = Pattern.compile("[\\w!#$%&'*+.^`|~-]+");

	private final @Nullable String attribute;

	private final @Nullable String header;

	private final @Nullable Pattern cookieInHeader;

	private final @Nullable String cookie;

	CallKey(MembershipDiscoveryProperties.Affinity names) {
		this.attribute = text(names.getAttribute());
		this.header = token("header", text(names.getHeader()));
		this.cookie = token("cookie", text(names.getCookie()));
		this.cookieInHeader = (this.cookie != null)
				? Pattern.compile("(?:^|;) *+" + Pattern.quote(this.cookie) + "=\"?([^;\"]*)") : null;
	}

	private static @Nullable String token(String kind, @Nullable String name) {
		if (name != null && !TOKEN.matcher(name).matches()) {
			throw new InvalidMembershipPropertyException("membership.discovery.affinity." + kind, name,
					"It is not a valid " + kind + " name.", "Specify the name of one " + kind + ", without its value.");
		}
		return name;
	}

	boolean isOn() {
		return this.attribute != null || this.header != null || this.cookie != null;
	}

	/**
	 * Returns the key, or {@code null} if the request has none. Must be called on the
	 * thread that sends the request.
	 */
	@Nullable String of(@Nullable Request<?> request) {
		RequestData call = (request != null && request.getContext() instanceof RequestDataContext context)
				? context.getClientRequest() : null;
		if (call == null) {
			return null;
		}
		String key = attribute(call);
		key = (key != null) ? key : header(call);
		return (key != null) ? key : cookie(call);
	}

	private @Nullable String attribute(RequestData call) {
		if (this.attribute == null) {
			return null;
		}
		Object value = (call.getAttributes() != null) ? call.getAttributes().get(this.attribute) : null;
		return text((value != null) ? value : BlockingCallAttributes.get(this.attribute));
	}

	private @Nullable String header(RequestData call) {
		return (this.header != null && call.getHeaders() != null) ? text(call.getHeaders().getFirst(this.header))
				: null;
	}

	/**
	 * Parses the {@code Cookie} header before using Spring Cloud's cookie map. Spring
	 * Cloud treats several cookies on one line as a single cookie for blocking clients,
	 * and it reads no cookies for OpenFeign.
	 */
	private @Nullable String cookie(RequestData call) {
		if (this.cookie == null || this.cookieInHeader == null) {
			return null;
		}
		if (call.getHeaders() != null) {
			for (String line : call.getHeaders().getOrEmpty(HttpHeaders.COOKIE)) {
				Matcher found = this.cookieInHeader.matcher(line);
				if (found.find()) {
					return text(found.group(1));
				}
			}
		}
		return (call.getCookies() != null) ? text(call.getCookies().getFirst(this.cookie)) : null;
	}

	private static @Nullable String text(@Nullable Object value) {
		String text = (value != null) ? value.toString().strip() : "";
		return text.isEmpty() ? null : text;
	}

}
