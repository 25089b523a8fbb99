package io.membership.spring.boot.autoconfigure.cache;

import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.cache.Cache;

/**
 * Registers the native-image reflection hints that {@link CacheKeyCodec} and
 * {@link CovariantGetCacheInterceptor} need.
 */
final class CacheEvictionRuntimeHints implements RuntimeHintsRegistrar {

	@Override
	public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
		hints.reflection().registerField(CacheKeyCodec.SIMPLE_KEY_PARAMS);
		hints.reflection().registerType(Cache.class, MemberCategory.INVOKE_PUBLIC_METHODS);
	}

}
