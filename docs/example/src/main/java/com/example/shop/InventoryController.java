package com.example.shop;

import io.membership.Membership;

import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Profile;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

@RestController
@Profile("inventory")
class InventoryController {

	private final Membership membership;

	private final RestClient orders;

	InventoryController(Membership membership, @LoadBalanced RestClient.Builder builder) {
		this.membership = membership;
		this.orders = builder.clone().baseUrl("http://orders").build();
	}

	@PostMapping("/reservations/{item}")
	String reserve(@PathVariable String item) {
		return item + " reserved by " + this.membership.myself().uri();
	}

	@GetMapping("/demand")
	String demand() {
		return "Orders so far: " + this.orders.get().uri("/order-count").retrieve().body(Integer.class) + "\n";
	}

}
