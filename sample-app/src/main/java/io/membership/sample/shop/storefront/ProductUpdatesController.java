package io.membership.sample.shop.storefront;

import io.membership.sample.shop.ProductUpdate;
import io.membership.spring.boot.messages.ClusterMessages;
import io.membership.spring.boot.messages.ClusterTopic;

import org.springframework.context.annotation.Profile;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

/**
 * Streams the changes that the inventory instances publish to the page {@code shop.html}.
 */
@RestController
@Profile("!inventory")
class ProductUpdatesController {

	private final ClusterTopic<ProductUpdate> updates;

	ProductUpdatesController(ClusterMessages messages) {
		this.updates = messages.topic(ProductUpdate.TOPIC, ProductUpdate.class);
		// Stay subscribed, or the first browser would miss updates until the inventory
		// instances learn of its subscription
		this.updates.subscribe((_, _) -> {
		});
	}

	@GetMapping("/product-updates")
	SseEmitter updates() {
		return this.updates.webMvc().sseEmitter();
	}

}
