package io.membership.spring.boot.autoconfigure.cache.internal.replication;

import java.lang.management.ManagementFactory;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import com.sun.management.ThreadMXBean;
import io.micrometer.core.instrument.MeterRegistry;
import org.jspecify.annotations.Nullable;

import org.springframework.util.ReflectionUtils;

/** Measures memory in ways that tests on other threads do not disturb. */
final class MemoryUse {

	private static final String CACHE_PACKAGE = "io.membership.spring.boot.autoconfigure.cache.";

	private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());

	private final Deque<Object> unvisited = new ArrayDeque<>();

	private MemoryUse() {
	}

	static long allocatedBy(Runnable work) {
		ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
		long before = threads.getCurrentThreadAllocatedBytes();
		work.run();
		return threads.getCurrentThreadAllocatedBytes() - before;
	}

	/**
	 * Estimates the bytes that an object reaches through collections and the fields of
	 * the cache package, which include those of its lambdas.
	 */
	static long retainedBy(Object root) {
		MemoryUse search = new MemoryUse();
		search.add(root);
		long bytes = 0;
		while (!search.unvisited.isEmpty()) {
			bytes += 16 + search.visit(search.unvisited.pop());
		}
		return bytes;
	}

	private void add(@Nullable Object object) {
		if (object != null && this.seen.add(object)) {
			this.unvisited.push(object);
		}
	}

	private long visit(Object object) {
		if (object instanceof Map<?, ?> map) {
			map.keySet().forEach(this::add);
			map.values().forEach(this::add);
			return 40 + 48L * map.size();
		}
		if (object instanceof Collection<?> elements) {
			elements.forEach(this::add);
			return 40 + ((object instanceof List) ? 6L : 48L) * elements.size();
		}
		if (object instanceof String text) {
			return 24 + 2L * text.length();
		}
		if (object instanceof byte[] bytes) {
			return bytes.length;
		}
		if (object instanceof BitSet bits) {
			return bits.size() / 8;
		}
		if (object instanceof MeterRegistry registry) {
			return 500L * registry.getMeters().size();
		}
		return object.getClass().getName().startsWith(CACHE_PACKAGE) ? visitFields(object) : 8;
	}

	private long visitFields(Object object) {
		List<@Nullable Object> values = Stream.of(object.getClass().getDeclaredFields())
			.filter((field) -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible())
			.<@Nullable Object>map(
					(field) -> field.getType().isPrimitive() ? null : ReflectionUtils.getField(field, object))
			.toList();
		values.forEach(this::add);
		return 8L * values.size();
	}

}
