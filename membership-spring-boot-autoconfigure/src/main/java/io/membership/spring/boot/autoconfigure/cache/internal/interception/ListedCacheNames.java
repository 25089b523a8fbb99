package io.membership.spring.boot.autoconfigure.cache.internal.interception;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import org.springframework.util.PatternMatchUtils;

/** The names and patterns of {@code membership.cache.evict}. Immutable. */
public final class ListedCacheNames {

	/**
	 * Each instance fills this cache of Spring Cloud LoadBalancer from its own member
	 * list.
	 */
	private static final String LOAD_BALANCER_CACHE = "CachingServiceInstanceListSupplierCache";

	private final Set<String> names = new LinkedHashSet<>();

	private final List<String> patterns = new ArrayList<>();

	public ListedCacheNames(Collection<String> entries) {
		entries.stream().distinct().forEach((entry) -> (entry.contains("*") ? this.patterns : this.names).add(entry));
	}

	ListedCacheNames with(ListedCacheNames others) {
		return new ListedCacheNames(Stream.of(this.names, this.patterns, others.names, others.patterns)
			.flatMap(Collection::stream)
			.toList());
	}

	/** Returns the entries that are not patterns. */
	Set<String> names() {
		return Collections.unmodifiableSet(this.names);
	}

	boolean matches(String cache) {
		if (this.names.contains(cache)) {
			return true;
		}
		for (String pattern : this.patterns) {
			if (PatternMatchUtils.simpleMatch(pattern, cache)) {
				return !cache.equals(LOAD_BALANCER_CACHE);
			}
		}
		return false;
	}

}
