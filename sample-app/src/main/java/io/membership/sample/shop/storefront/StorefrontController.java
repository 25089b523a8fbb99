package io.membership.sample.shop.storefront;

import io.membership.sample.shop.OrderPlaced;
import io.membership.sample.shop.Product;
import io.membership.sample.shop.ProductUpdate;

import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Profile;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClient;

/**
 * Serves the shop's customers. Each request calls one of the inventory instances.
 */
@RestController
@Profile("!inventory")
class StorefrontController {

	private final RestClient inventory;

	private final ApplicationEventPublisher events;

	StorefrontController(@LoadBalanced RestClient.Builder builder, ApplicationEventPublisher events) {
		this.inventory = builder.baseUrl("http://inventory").build();
		this.events = events;
	}

	@GetMapping("/products")
	ProductUpdate[] products() {
		return this.inventory.get().uri("/products").retrieve().requiredBody(ProductUpdate[].class);
	}

	@GetMapping("/products/{name}")
	Product product(@PathVariable String name) {
		return this.inventory.get().uri("/products/{name}", name).retrieve().requiredBody(Product.class);
	}

	@PutMapping("/products/{name}")
	Product changePrice(@PathVariable String name, @RequestParam int price) {
		return this.inventory.put()
			.uri("/products/{name}?price={price}", name, price)
			.retrieve()
			.requiredBody(Product.class);
	}

	@PostMapping("/orders")
	Product order(@RequestParam String product) {
		Product sold = this.inventory.post()
			.uri("/products/{name}/sales", product)
			.retrieve()
			.requiredBody(Product.class);
		this.events.publishEvent(new OrderPlaced(sold.name(), sold.price()));
		return sold;
	}

	@ExceptionHandler
	ProblemDetail rejectedByInventory(HttpClientErrorException ex) {
		return ProblemDetail.forStatus(ex.getStatusCode());
	}

}
