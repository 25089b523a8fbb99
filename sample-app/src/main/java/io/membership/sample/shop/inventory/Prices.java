package io.membership.sample.shop.inventory;

import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Repository;

/**
 * Caches prices in each instance's memory. An eviction reaches all instances, because
 * {@code membership.cache.evict} lists the cache.
 */
@Repository
@Profile("inventory")
class Prices {

	private final JdbcClient jdbc;

	Prices(JdbcClient jdbc) {
		this.jdbc = jdbc;
	}

	@Cacheable("prices")
	int find(String name) {
		return this.jdbc.sql("SELECT price FROM product WHERE name = ?").param(name).query(Integer.class).single();
	}

	@CacheEvict(cacheNames = "prices", key = "#name")
	void change(String name, int price) {
		this.jdbc.sql("UPDATE product SET price = ?, version = version + 1 WHERE name = ?")
			.params(price, name)
			.update();
	}

}
