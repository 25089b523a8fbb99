package io.membership.spring.boot.autoconfigure.cache;

import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.cache.Cache;

/**
 * Lets a native image see the arguments in a key, and call caches for
 * {@link TypedCaches}.
 */
final class CacheKeysRuntimeHints implements RuntimeHintsRegistrar {

	@Override
	public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
		hints.reflection().registerField(CacheKeys.ELEMENTS);
		hints.reflection().registerType(Cache.class, MemberCategory.INVOKE_PUBLIC_METHODS);
	}

}
