package io.membership.node;

import java.util.LinkedHashMap;
import java.util.Map;

/** Maps that strangers cannot fill. */
final class Recent {

	private Recent() {
	}

	/** Returns a map in which the oldest entry gives way when there are too many. */
	static <K, V> Map<K, V> map(int most) {
		return new LinkedHashMap<>(0) {

			private static final long serialVersionUID = 1L;

			@Override
			protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
				return size() > most;
			}

		};
	}

}
