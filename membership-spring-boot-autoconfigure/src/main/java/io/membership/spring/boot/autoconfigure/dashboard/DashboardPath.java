package io.membership.spring.boot.autoconfigure.dashboard;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

import io.membership.spring.boot.autoconfigure.internal.property.InvalidMembershipPropertyException;
import org.jspecify.annotations.Nullable;

import org.springframework.util.StringUtils;

/**
 * The validated base path of the dashboard within the application.
 *
 * @param value the path with a leading slash and no trailing slash, or an empty string
 * for the root
 */
record DashboardPath(String value) {

	static final String PROPERTY = "membership.dashboard.path";

	private static final Pattern PLAIN = Pattern.compile("(/(?!\\.{1,2}(/|$))[\\w.~-]+)*");

	/**
	 * Parses a path. Leading and trailing slashes are optional.
	 * @throws InvalidMembershipPropertyException if the value is not a plain path
	 */
	static DashboardPath of(@Nullable String configured) {
		String text = StringUtils.hasText(configured) ? configured.strip() : MembershipDashboardProperties.DEFAULT_PATH;
		String path = text.endsWith("/") ? text.substring(0, text.length() - 1) : text;
		path = (path.isEmpty() || path.startsWith("/")) ? path : "/" + path;
		if (!PLAIN.matcher(path).matches()) {
			throw new InvalidMembershipPropertyException(PROPERTY, configured,
					"The value must be a URL path without a host, query, wildcard or '..' segment",
					"Use a path such as /cluster or /ops/cluster.");
		}
		return new DashboardPath(path);
	}

	/** Returns the path that serves the full state as JSON. */
	String state() {
		return this.value + "/state";
	}

	/** Returns the path of the event stream. */
	String events() {
		return this.value + "/events";
	}

	/**
	 * Returns the static files, keyed by path. The script and the style sheet are each
	 * served at two paths.
	 * <p>
	 * The page has a relative link such as {@code membership/dashboard.js}. From the page
	 * URL {@code /membership}, a browser requests {@code /membership/dashboard.js}. From
	 * {@code /membership/}, it requests {@code /membership/membership/dashboard.js}. The
	 * server cannot know which page URL the browser uses, because filters and proxies may
	 * add or remove the trailing slash.
	 */
	Map<String, DashboardAsset> files() {
		String folder = this.value.isEmpty() ? "" : this.value.substring(this.value.lastIndexOf('/') + 1) + "/";
		DashboardAsset page = DashboardAsset.load("dashboard.html", "text/html;charset=utf-8").withAssetsIn(folder);
		DashboardAsset css = DashboardAsset.load("dashboard.css", "text/css;charset=utf-8");
		DashboardAsset js = DashboardAsset.load("dashboard.js", "text/javascript;charset=utf-8");
		Map<String, DashboardAsset> files = new TreeMap<>();
		if (!this.value.isEmpty()) {
			files.put(this.value, page);
		}
		files.put(this.value + "/", page);
		for (String directory : List.of(this.value + "/", this.value + "/" + folder)) {
			files.put(directory + "dashboard.css", css);
			files.put(directory + "dashboard.js", js);
		}
		return files;
	}

}
