package io.membership.spring.boot.autoconfigure.cache.internal.local;

import com.github.benmanes.caffeine.cache.Caffeine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.cache.Cache;
import org.springframework.cache.caffeine.CaffeineCache;
import org.springframework.cache.concurrent.ConcurrentMapCache;
import org.springframework.cache.support.NoOpCache;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link CacheInspector}. */
class CacheInspectorTests {

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void cacheInMemoryListsItsKeys(boolean isCaffeine) {
		Cache cache = isCaffeine ? new CaffeineCache("prices", Caffeine.newBuilder().build())
				: new ConcurrentMapCache("prices");
		assertThat(CacheInspector.keysOf(cache)).isEmpty();
		cache.put(1, "old");
		assertThat(CacheInspector.keysOf(cache)).singleElement().isEqualTo(1);
	}

	@Test
	void entryIsFoundBehindADecoratorThatChangesKeys() {
		Cache prefixing = new CaffeineCache("prices", Caffeine.newBuilder().build()) {
			@Override
			public ValueWrapper get(Object key) {
				return super.get("north/" + key);
			}
		};
		prefixing.put("north/1", "old");
		assertThat(CacheInspector.hasEntry(prefixing, 1)).isTrue();
		assertThat(CacheInspector.hasEntry(prefixing, 2)).isFalse();
	}

	@Test
	void otherProviderListsNoKeys() {
		assertThat(CacheInspector.keysOf(new NoOpCache("prices"))).isNull();
	}

}
