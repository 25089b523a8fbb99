package io.membership.spring.boot.autoconfigure.cache;

import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.cache.Cache;

/**
 * Registers the native-image reflection hints that {@link CacheKeys} and
 * {@link TypedCaches} need.
 */
final class CacheKeysRuntimeHints implements RuntimeHintsRegistrar {

	@Override
	public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
		hints.reflection().registerField(CacheKeys.ELEMENTS);
		hints.reflection().registerType(Cache.class, MemberCategory.INVOKE_PUBLIC_METHODS);
	}

}
