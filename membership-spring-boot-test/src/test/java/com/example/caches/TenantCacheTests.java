package com.example.caches;

import java.time.Duration;
import java.util.List;
import java.util.Objects;

import io.membership.spring.boot.test.AutoConfigureTestMembership;
import io.membership.spring.boot.test.TestMesh;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;

/** Tenants in the key, and in the cache's name. */
@SpringBootTest(classes = TenantCacheTests.Application.class, webEnvironment = WebEnvironment.NONE,
		properties = "membership.cache.evict=prices*")
@AutoConfigureTestMembership
class TenantCacheTests {

	@Autowired
	private TestMesh mesh;

	@Autowired
	private Prices prices;

	@Test
	void tenantInTheKeyIsEvictedAloneEvenIfItsValueIsNull() {
		Prices other = this.mesh.addInstance("b:3301").bean(Prices.class);
		other.byKey("acme", "tea", null);
		other.byKey("globex", "tea", 400);

		this.prices.evictKey("acme", "*");
		this.mesh.run(Duration.ofSeconds(1));
		assertThat(other.byKey("acme", "tea", 450)).as("A key is not a pattern").isNull();

		this.prices.evictKey("acme", "tea");
		this.mesh.run(Duration.ofSeconds(1));
		assertThat(other.byKey("acme", "tea", 450)).isEqualTo(450);
		assertThat(other.byKey("globex", "tea", 450)).isEqualTo(400);
	}

	@Test
	void tenantInTheNameIsEvictedAndClearedAloneIfAPatternMatches() {
		Prices other = this.mesh.addInstance("b:3301").bean(Prices.class);
		Prices withoutPattern = this.mesh.addInstance("c:3301", "membership.cache.evict=prices").bean(Prices.class);
		other.byName("acme", "tea", 400);
		other.byName("acme", "coffee", 400);
		other.byName("globex", "tea", 400);
		withoutPattern.byName("acme", "tea", 400);

		this.prices.evictByName("acme", "tea");
		this.mesh.run(Duration.ofSeconds(1));
		assertThat(other.byName("acme", "tea", 450)).isEqualTo(450);
		assertThat(other.byName("acme", "coffee", 450)).isEqualTo(400);

		this.prices.clear("acme");
		this.mesh.run(Duration.ofSeconds(1));
		assertThat(other.byName("acme", "coffee", 450)).isEqualTo(450);
		assertThat(other.byName("globex", "tea", 450)).isEqualTo(400);
		assertThat(withoutPattern.byName("acme", "tea", 450)).isEqualTo(400);
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@EnableCaching
	@Import(Prices.class)
	static class Application {

		@Bean
		CacheResolver byTenant(CacheManager caches) {
			return (call) -> List.of(Objects.requireNonNull(caches.getCache("prices-" + call.getArgs()[0])));
		}

	}

	/** A read returns its last argument after a cache miss. */
	static class Prices {

		@Cacheable(cacheNames = "prices", key = "{#tenant, #product}")
		public @Nullable Integer byKey(String tenant, String product, @Nullable Integer stored) {
			return stored;
		}

		@CacheEvict(cacheNames = "prices", key = "{#tenant, #product}")
		public void evictKey(String tenant, String product) {
		}

		@Cacheable(cacheResolver = "byTenant", key = "#product")
		public int byName(String tenant, String product, int stored) {
			return stored;
		}

		@CacheEvict(cacheResolver = "byTenant", key = "#product")
		public void evictByName(String tenant, String product) {
		}

		@CacheEvict(cacheResolver = "byTenant", allEntries = true)
		public void clear(String tenant) {
		}

	}

}
