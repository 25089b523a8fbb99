package io.membership.sample.shop.inventory;

import io.membership.spring.boot.exclusive.Exclusive;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/**
 * Counts the items in stock, and restocks them on one instance at a time.
 */
@Service
@Profile("inventory")
class Stock {

	private static final Logger logger = LoggerFactory.getLogger(Stock.class);

	private final JdbcClient jdbc;

	private final ProductUpdates updates;

	Stock(JdbcClient jdbc, ProductUpdates updates) {
		this.jdbc = jdbc;
		this.updates = updates;
	}

	int count(String name) {
		return this.jdbc.sql("SELECT stock FROM product WHERE name = ?").param(name).query(Integer.class).single();
	}

	boolean takeOne(String name) {
		return this.jdbc.sql("UPDATE product SET stock = stock - 1, version = version + 1 WHERE name = ? AND stock > 0")
			.param(name)
			.update() > 0;
	}

	@Scheduled(cron = "${shop.restock-cron}")
	@Exclusive("restock")
	@Transactional
	void restock() {
		int products = this.jdbc.sql("UPDATE product SET stock = stock + 1, version = version + 1 WHERE stock < 100")
			.update();
		// Publishing the unchanged products too replaces any update that was lost
		this.updates.publishAll();
		logger.info("Restocked {} products", products);
	}

}
