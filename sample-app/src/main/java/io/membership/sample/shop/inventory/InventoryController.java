package io.membership.sample.shop.inventory;

import java.util.List;

import io.membership.Membership;
import io.membership.sample.shop.Product;
import io.membership.sample.shop.ProductUpdate;

import org.springframework.context.annotation.Profile;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.dao.EmptyResultDataAccessException;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/**
 * Serves prices and stock to the storefront.
 */
@RestController
@Profile("inventory")
class InventoryController {

	private final Prices prices;

	private final Stock stock;

	private final Membership membership;

	private final ProductUpdates updates;

	InventoryController(Prices prices, Stock stock, Membership membership, ProductUpdates updates) {
		this.prices = prices;
		this.stock = stock;
		this.membership = membership;
		this.updates = updates;
	}

	@GetMapping("/products")
	List<ProductUpdate> products() {
		return this.updates.latest();
	}

	@GetMapping("/products/{name}")
	Product product(@PathVariable String name) {
		String instance = this.membership.myself().uri().toString();
		return new Product(name, this.prices.find(name), this.stock.count(name), instance);
	}

	@PutMapping("/products/{name}")
	Product changePrice(@PathVariable String name, @RequestParam int price) {
		this.prices.change(name, price);
		this.updates.publish(name);
		return product(name);
	}

	@PostMapping("/products/{name}/sales")
	Product sell(@PathVariable String name) {
		boolean sold = this.stock.takeOne(name);
		Product product = product(name);
		if (!sold) {
			throw new ResponseStatusException(HttpStatus.CONFLICT, name + " is sold out");
		}
		this.updates.publish(name);
		return product;
	}

	@ExceptionHandler(EmptyResultDataAccessException.class)
	ProblemDetail unknownProduct() {
		return ProblemDetail.forStatus(HttpStatus.NOT_FOUND);
	}

	@ExceptionHandler(DataIntegrityViolationException.class)
	ProblemDetail invalidPrice() {
		return ProblemDetail.forStatus(HttpStatus.BAD_REQUEST);
	}

}
