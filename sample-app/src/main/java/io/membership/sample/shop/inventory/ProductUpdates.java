package io.membership.sample.shop.inventory;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;

import io.membership.Membership;
import io.membership.MessageException;
import io.membership.sample.shop.ProductUpdate;
import io.membership.spring.boot.messages.ClusterMessages;
import io.membership.spring.boot.messages.ClusterTopic;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;
import org.springframework.transaction.event.TransactionalEventListener;

/**
 * Pushes products to the browsers that are connected to any storefront. It reads each row
 * in one query, because a cached price can be older than the row's version.
 */
@Component
@Profile("inventory")
class ProductUpdates {

	private static final Logger logger = LoggerFactory.getLogger(ProductUpdates.class);

	private final JdbcClient jdbc;

	private final Membership membership;

	private final ApplicationEventPublisher events;

	private final ClusterTopic<ProductUpdate> topic;

	ProductUpdates(JdbcClient jdbc, Membership membership, ApplicationEventPublisher events, ClusterMessages messages) {
		this.jdbc = jdbc;
		this.membership = membership;
		this.events = events;
		this.topic = messages.topic(ProductUpdate.TOPIC, ProductUpdate.class);
	}

	List<ProductUpdate> latest() {
		return this.jdbc.sql("SELECT * FROM product ORDER BY name").query((row, _) -> read(row)).list();
	}

	void publish(String name) {
		this.events.publishEvent(this.jdbc.sql("SELECT * FROM product WHERE name = ?")
			.param(name)
			.query((row, _) -> read(row))
			.single());
	}

	void publishAll() {
		latest().forEach(this.events::publishEvent);
	}

	/** Waits for the commit, so that no browser gets a version that is rolled back. */
	@TransactionalEventListener(fallbackExecution = true)
	void send(ProductUpdate update) {
		try {
			this.topic.publish(update);
		}
		catch (MessageException ex) {
			// The change is already saved, so the request must not fail
			logger.warn("Browsers were not notified of a change: product={} reason={}", update.name(), ex.reason());
		}
	}

	private ProductUpdate read(ResultSet row) throws SQLException {
		return new ProductUpdate(row.getString("name"), row.getInt("price"), row.getInt("stock"),
				row.getLong("version"), this.membership.myself().uri().toString());
	}

}
