package com.example.orders;

import java.time.Duration;

import io.membership.spring.boot.test.AutoConfigureTestMembership;
import io.membership.spring.boot.test.TestMesh;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;

@SpringBootTest(properties = "membership.cache.evict=prices")
@AutoConfigureTestMembership
@Import({ CacheTests.Prices.class, ConcurrentMapCacheManager.class })
class CacheTests {

	@Test
	void otherInstanceReloadsAChangedPrice(@Autowired TestMesh mesh, @Autowired Prices prices) {
		Prices other = mesh.addInstance("b:3301").bean(Prices.class);
		assertThat(other.find("tea")).isEqualTo(400);

		prices.change("tea", 450);
		assertThat(other.find("tea")).isEqualTo(400); // Still cached

		mesh.run(Duration.ofSeconds(1));
		assertThat(other.find("tea")).isEqualTo(450);
	}

	@EnableCaching
	static class Prices {

		private static int storedPrice = 400; // Replaces a database

		@Cacheable("prices")
		public int find(String product) {
			return storedPrice;
		}

		@CacheEvict(cacheNames = "prices", key = "#p0")
		public void change(String product, int price) {
			storedPrice = price;
		}

	}

}
