package io.membership.spring.boot.autoconfigure.dashboard;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;

import org.springframework.http.CacheControl;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.util.StringUtils;

/**
 * Maps the dashboard's paths to responses, independently of the web stack.
 */
final class DashboardRoutes {

	private static final Set<HttpMethod> READ = Set.of(HttpMethod.GET, HttpMethod.HEAD);

	/**
	 * Forbids external resources, inline scripts and styles, and framing by other pages.
	 */
	private static final String CONTENT_SECURITY_POLICY = "default-src 'none'; script-src 'self'; style-src 'self';"
			+ " img-src data:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

	/** The {@code Retry-After} value for a rejected client, in seconds. */
	static final String RETRY_AFTER = "10";

	private final DashboardFeed feed;

	private final Map<String, Function<Request, CompletableFuture<Answer>>> routes = new LinkedHashMap<>();

	DashboardRoutes(DashboardPath path, DashboardFeed feed, DashboardQuestions questions) {
		this.feed = feed;
		path.files().forEach((place, file) -> atOnce(place, (request) -> file(file)));
		atOnce(path.state(), (request) -> json(feed.state()));
		atOnce(path.events(), this::events);
		atOnce(path.value() + "/owner", (request) -> json(questions.owner(request.get("work"), request.get("key"))));
		atOnce(path.value() + "/exclusive", (request) -> json(questions.exclusive()));
		this.routes.put(path.value() + "/call-shares",
				(request) -> questions.callShares(request.get("service")).thenApply(DashboardRoutes::json));
		this.routes.put(path.value() + "/differences",
				(request) -> questions.differences(request.get("member")).thenApply(DashboardRoutes::json));
	}

	private void atOnce(String path, Function<Request, Answer> route) {
		this.routes.put(path, route.andThen(CompletableFuture::completedFuture));
	}

	Set<String> paths() {
		return this.routes.keySet();
	}

	/** Handles a request for one of the {@link #paths}. */
	CompletableFuture<Answer> answer(String path, Request request) {
		if (!READ.contains(request.method())) {
			Answer refusal = new Answer(HttpStatus.METHOD_NOT_ALLOWED, new HttpHeaders(), null, false);
			refusal.headers().setAllow(READ);
			return CompletableFuture.completedFuture(refusal);
		}
		return Objects.requireNonNull(this.routes.get(path)).apply(request);
	}

	private static Answer file(DashboardAsset file) {
		HttpHeaders headers = headers(MediaType.parseMediaType(file.type()), CacheControl.noCache());
		headers.setETag(file.etag());
		return whole(headers, file.content());
	}

	private static Answer json(String text) {
		return whole(headers(MediaType.APPLICATION_JSON, CacheControl.noStore()),
				text.getBytes(StandardCharsets.US_ASCII));
	}

	private static Answer whole(HttpHeaders headers, byte[] content) {
		headers.setContentLength(content.length);
		return new Answer(HttpStatus.OK, headers, content, false);
	}

	/**
	 * Returns the response that opens the event stream. Its headers tell proxies not to
	 * buffer the stream.
	 */
	private Answer events(Request request) {
		HttpHeaders headers = headers(MediaType.TEXT_EVENT_STREAM, CacheControl.noStore().noTransform());
		headers.set("X-Accel-Buffering", "no");
		if (this.feed.isFull()) {
			headers.set(HttpHeaders.RETRY_AFTER, RETRY_AFTER);
			return new Answer(HttpStatus.SERVICE_UNAVAILABLE, headers, null, false);
		}
		return new Answer(HttpStatus.OK, headers, null, !request.method().equals(HttpMethod.HEAD));
	}

	/** Creates the common headers, which disable MIME sniffing and cross-origin use. */
	private static HttpHeaders headers(MediaType type, CacheControl caching) {
		HttpHeaders headers = new HttpHeaders();
		headers.setContentType(type);
		headers.setCacheControl(caching);
		headers.set("Content-Security-Policy", CONTENT_SECURITY_POLICY);
		headers.set("Cross-Origin-Resource-Policy", "same-origin");
		headers.set("Referrer-Policy", "no-referrer");
		headers.set("X-Content-Type-Options", "nosniff");
		return headers;
	}

	/** An HTTP request, independent of the web stack. */
	record Request(HttpMethod method, HttpHeaders headers, Function<String, Optional<String>> parameters) {

		@Nullable String get(String parameter) {
			return this.parameters.apply(parameter).orElse(null);
		}

		/**
		 * Returns the ID to resume from. Browsers send the header only on automatic
		 * reconnects, so the dashboard's script uses a query parameter.
		 */
		@Nullable String lastEventId() {
			String header = this.headers.getFirst("Last-Event-ID");
			return StringUtils.hasText(header) ? header : get("lastEventId");
		}

	}

	/**
	 * An HTTP response, independent of the web stack. The body is fixed content, the
	 * event stream, or empty.
	 */
	@SuppressWarnings("ArrayRecordComponent") // The array is never modified or compared
	record Answer(HttpStatus status, HttpHeaders headers, byte @Nullable [] content, boolean isFeed) {
	}

}
