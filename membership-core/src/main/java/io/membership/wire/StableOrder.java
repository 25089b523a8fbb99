package io.membership.wire;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

import org.jspecify.annotations.Nullable;

/**
 * Copies an application's maps and collections in an order that is the same in every JVM,
 * so that the same value always has the same encoding. The JDK shuffles the contents of
 * {@code Map.of} and {@code Set.of} differently at each start, so this class sorts them.
 * All others keep their order.
 */
final class StableOrder {

	private static final List<Class<?>> SHUFFLED_TYPES = List.of(Map.of(1, 1, 2, 2).getClass(), Set.of(1, 2).getClass(),
			Set.of(1, 2, 3).getClass());

	private StableOrder() {
	}

	static <K, V extends @Nullable Object> List<Map.Entry<K, V>> entries(Map<K, V> map) {
		List<Map.Entry<K, V>> entries = new ArrayList<>(map.entrySet());
		if (SHUFFLED_TYPES.contains(map.getClass())) {
			entries.sort(Comparator.comparing((entry) -> String.valueOf(entry.getKey())));
		}
		return entries;
	}

	static @Nullable Object[] elements(Collection<?> collection) {
		@Nullable Object[] elements = collection.toArray();
		if (SHUFFLED_TYPES.contains(collection.getClass())) {
			Arrays.sort(elements, Comparator.comparing(String::valueOf));
		}
		return elements;
	}

}
