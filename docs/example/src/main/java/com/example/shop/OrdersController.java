package com.example.shop;

import java.util.concurrent.atomic.AtomicInteger;

import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Profile;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

@RestController
@Profile("orders")
class OrdersController {

	private final AtomicInteger count = new AtomicInteger();

	private final RestClient inventory;

	OrdersController(@LoadBalanced RestClient.Builder builder) {
		this.inventory = builder.clone().baseUrl("http://inventory").build();
	}

	@PostMapping("/orders/{item}")
	String order(@PathVariable String item) {
		String reservation = this.inventory.post().uri("/reservations/{item}", item).retrieve().body(String.class);
		return "Order " + this.count.incrementAndGet() + ": " + reservation + "\n";
	}

	@GetMapping("/order-count")
	int count() {
		return this.count.get();
	}

}
