package io.membership.support;

import java.util.LinkedHashMap;
import java.util.Map;

import org.jspecify.annotations.Nullable;

/**
 * A map with a maximum size that evicts the least recently written entry. Use it for keys
 * that come from the network. Iteration starts with the oldest entry.
 *
 * @param <K> the key type
 * @param <V> the value type
 */
@SuppressWarnings("serial") // Never serialized
public final class Latest<K, V> extends LinkedHashMap<K, V> {

	private final int most;

	/**
	 * Creates an empty map.
	 * @param most the maximum number of entries
	 */
	public Latest(int most) {
		super(0);
		this.most = most;
	}

	@Override
	public @Nullable V put(K key, V value) {
		V before = remove(key);
		super.put(key, value);
		return before;
	}

	@Override
	protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
		return size() > this.most;
	}

}
