package io.membership.support;

import java.util.LinkedHashMap;
import java.util.Map;

import org.jspecify.annotations.Nullable;

/**
 * A map of what was put last, the oldest first. It is for keys that others choose: one
 * too many takes the place of the oldest.
 *
 * @param <K> the keys
 * @param <V> the values
 */
@SuppressWarnings("serial") // Never serialized
public final class Latest<K, V> extends LinkedHashMap<K, V> {

	private final int most;

	/**
	 * Creates an empty map.
	 * @param most how many entries it keeps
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
