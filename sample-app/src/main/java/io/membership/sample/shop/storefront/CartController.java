package io.membership.sample.shop.storefront;

import io.membership.MessageException;

import org.springframework.context.annotation.Profile;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * Serves each cart on every storefront instance. The paths admit only names that fit into
 * the table.
 */
@RestController
@Profile("!inventory")
@RequestMapping("/carts/{customer:\\w{1,40}}")
class CartController {

	private final Carts carts;

	CartController(Carts carts) {
		this.carts = carts;
	}

	@GetMapping
	Cart cart(@PathVariable String customer) {
		return this.carts.find(customer);
	}

	@PostMapping("/{product:\\w{1,40}}")
	Cart add(@PathVariable String customer, @PathVariable String product) {
		return this.carts.add(customer, product);
	}

	@ExceptionHandler
	ProblemDetail callFailed(MessageException ex) {
		return ProblemDetail.forStatusAndDetail(HttpStatus.SERVICE_UNAVAILABLE, ex.getMessage());
	}

}
