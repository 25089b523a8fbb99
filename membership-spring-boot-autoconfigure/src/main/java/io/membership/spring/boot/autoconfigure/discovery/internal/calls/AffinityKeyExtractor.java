package io.membership.spring.boot.autoconfigure.discovery.internal.calls;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.membership.spring.boot.autoconfigure.discovery.internal.settings.ServiceSettings;
import org.jspecify.annotations.Nullable;

import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.http.HttpHeaders;

/**
 * Extracts the affinity key of a request from an attribute, a header or a cookie. The
 * load balancer sends all requests with the same affinity key to the same instance. The
 * result does not depend on which HTTP client sends the request. Thread-safe.
 */
public final class AffinityKeyExtractor {

	private final @Nullable String attribute;

	private final @Nullable String header;

	private final @Nullable Pattern cookiePattern;

	private final @Nullable String cookie;

	public AffinityKeyExtractor(ServiceSettings.Affinity settings) {
		this.attribute = settings.attribute();
		this.header = settings.header();
		this.cookie = settings.cookie();
		this.cookiePattern = (this.cookie != null)
				? Pattern.compile("(?:^|;) *+" + Pattern.quote(this.cookie) + "=\"?([^;\"]*)") : null;
	}

	public boolean isEnabled() {
		return this.attribute != null || this.header != null || this.cookie != null;
	}

	/**
	 * Returns the key, or {@code null} if the request has none. Must be called on the
	 * thread that sends the request.
	 */
	public @Nullable String extract(@Nullable Request<?> request) {
		RequestData requestData = (request != null && request.getContext() instanceof RequestDataContext context)
				? context.getClientRequest() : null;
		if (requestData == null) {
			return null;
		}
		String key = attribute(requestData);
		key = (key != null) ? key : header(requestData);
		return (key != null) ? key : cookie(requestData);
	}

	private @Nullable String attribute(RequestData requestData) {
		if (this.attribute == null) {
			return null;
		}
		Object value = (requestData.getAttributes() != null) ? requestData.getAttributes().get(this.attribute) : null;
		return trimToNull((value != null) ? value : RequestAttributesPropagator.get(this.attribute));
	}

	private @Nullable String header(RequestData requestData) {
		return (this.header != null && requestData.getHeaders() != null)
				? trimToNull(requestData.getHeaders().getFirst(this.header)) : null;
	}

	/**
	 * Returns the cookie's value. This method reads the raw {@code Cookie} header, and
	 * uses Spring Cloud's cookie map only as a fallback. The map is unreliable. With
	 * blocking clients, it treats several cookies on one header line as a single cookie.
	 * With OpenFeign, it is empty.
	 */
	private @Nullable String cookie(RequestData requestData) {
		if (this.cookie == null || this.cookiePattern == null) {
			return null;
		}
		if (requestData.getHeaders() != null) {
			for (String line : requestData.getHeaders().getOrEmpty(HttpHeaders.COOKIE)) {
				Matcher found = this.cookiePattern.matcher(line);
				if (found.find()) {
					return trimToNull(found.group(1));
				}
			}
		}
		return (requestData.getCookies() != null) ? trimToNull(requestData.getCookies().getFirst(this.cookie)) : null;
	}

	private static @Nullable String trimToNull(@Nullable Object value) {
		String stripped = (value != null) ? value.toString().strip() : "";
		return stripped.isEmpty() ? null : stripped;
	}

}
