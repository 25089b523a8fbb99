package io.membership.spring.boot.autoconfigure.dashboard;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.util.AntPathMatcher;

/**
 * Paths of the page that the application, or one of its endpoints, answers itself. They
 * are left to it, and a warning tells the remedy. Who takes every path, such as an
 * application of one page, comes after this one.
 */
final class TakenPaths implements SmartInitializingSingleton {

	private static final Logger logger = LoggerFactory.getLogger(TakenPaths.class);

	private static final AntPathMatcher MATCHER = new AntPathMatcher();

	/** How the newer kind of patterns names all that follows. */
	private static final Pattern REST = Pattern.compile("\\{\\*\\w+}$");

	private final DashboardPath path;

	private final Set<String> paths;

	private final Supplier<Map<String, String>> handlers;

	private volatile Set<String> taken = Set.of();

	/**
	 * Creates a check.
	 * @param path the path of the page
	 * @param paths all at which it answers
	 * @param handlers all patterns of the application, and who answers them
	 */
	TakenPaths(DashboardPath path, Set<String> paths, Supplier<Map<String, String>> handlers) {
		this.path = path;
		this.paths = paths;
		this.handlers = handlers;
	}

	@Override
	public void afterSingletonsInstantiated() {
		Map<String, String> owners = new TreeMap<>();

		this.handlers.get().forEach((pattern, handler) -> {
			if (!pattern.startsWith("/{") && !pattern.startsWith("/*")) {
				this.paths.stream().filter((own) -> matches(pattern, own)).forEach((own) -> owners.put(own, handler));
			}
		});
		this.taken = Set.copyOf(owners.keySet());
		if (!owners.isEmpty()) {
			logger.warn(
					"{}={}: the live page cannot be shown there, because {} of this application has {}."
							+ " Set another path, such as /mesh.",
					DashboardPath.PROPERTY, this.path.value(), String.join(", ", new TreeSet<>(owners.values())),
					String.join(", ", owners.keySet()));
		}
	}

	/**
	 * Knows patterns of both kinds that Spring has, and of theirs only the ends differ.
	 */
	private static boolean matches(String pattern, String path) {
		return MATCHER.match(REST.matcher(pattern).replaceFirst("**"), path);
	}

	boolean isFree(String path) {
		return !this.taken.contains(path);
	}

}
