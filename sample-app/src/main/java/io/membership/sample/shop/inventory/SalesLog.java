package io.membership.sample.shop.inventory;

import io.membership.sample.shop.OrderPlaced;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.context.annotation.Profile;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/**
 * Receives the storefront's cluster event on every inventory instance.
 */
@Component
@Profile("inventory")
class SalesLog {

	private static final Logger logger = LoggerFactory.getLogger(SalesLog.class);

	@EventListener
	void on(OrderPlaced event) {
		logger.info("Order placed: {} for {} cents", event.product(), event.price());
	}

}
