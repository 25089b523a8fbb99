package io.membership.sample.shop.storefront;

import io.membership.MessageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.context.annotation.Profile;
import org.springframework.http.HttpMethod;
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

	private static final Logger logger = LoggerFactory.getLogger(CartController.class);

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

	/** The exception's message can contain SQL and addresses, so only the log gets it. */
	@ExceptionHandler
	ProblemDetail callFailed(MessageException ex, HttpMethod method) {
		logger.warn("A call of a cart has failed: {}", ex.getMessage());
		String detail = (method.equals(HttpMethod.POST) && ex.mayHaveRun())
				? "We could not confirm that the item was added. Check your cart before you try again."
				: "Your cart is not available right now. Try again in a moment.";
		return ProblemDetail.forStatusAndDetail(HttpStatus.SERVICE_UNAVAILABLE, detail);
	}

}
