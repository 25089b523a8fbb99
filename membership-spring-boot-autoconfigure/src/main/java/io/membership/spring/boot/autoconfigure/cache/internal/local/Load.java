package io.membership.spring.boot.autoconfigure.cache.internal.local;

/**
 * The beginning of the work that produces a value.
 *
 * @param isWrite whether local evictions are ignored, because the work may make them
 * itself
 */
public record Load(long version, boolean isWrite) {

	static Load read(long version) {
		return new Load(version, false);
	}

	public static Load write(long version) {
		return new Load(version, true);
	}

}
