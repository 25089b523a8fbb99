package io.membership.sample.shop.storefront;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

import io.membership.Membership;
import io.membership.spring.boot.sharding.ClusterShards;
import io.membership.spring.boot.sharding.ShardedJob;
import io.membership.spring.boot.sharding.ShardedOperation;

import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.context.annotation.Profile;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.RowCallbackHandler;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;

/**
 * Keeps each customer's cart in the memory of one storefront instance. An addition is
 * saved before it is confirmed, so a crash loses no item.
 */
@Service
@Profile("!inventory")
@RegisterReflectionForBinding(Cart.class)
class Carts {

	private static final Duration TIMEOUT = Duration.ofSeconds(8);

	private final JdbcClient jdbc;

	private final Membership membership;

	private final ShardedOperation<String, Cart> add;

	private final ShardedOperation<Void, Cart> find;

	Carts(ClusterShards shards, JdbcClient jdbc, Membership membership) {
		this.jdbc = jdbc;
		this.membership = membership;
		ShardedJob<Items> carts = shards.writeThrough("carts", this::load, this::save);
		this.add = carts.handle("add", String.class, Cart.class, (items, product) -> {
			items.wanted().merge(product, 1, Integer::sum);
			return toCart(items);
		});
		this.find = carts.handleRead("find", Void.class, Cart.class, (items, _) -> toCart(items));
	}

	Cart add(String customer, String product) {
		return this.add.send(customer, product, TIMEOUT).join();
	}

	Cart find(String customer) {
		return this.find.send(customer, null, TIMEOUT).join();
	}

	private Cart toCart(Items items) {
		return new Cart(items.wanted(), this.membership.myself().uri().toString());
	}

	private Items load(String customer) {
		Map<String, Integer> stored = new TreeMap<>();
		this.jdbc.sql("SELECT product, quantity FROM cart_item WHERE customer = ?")
			.param(customer)
			.query((RowCallbackHandler) (row) -> stored.put(row.getString("product"), row.getInt("quantity")));
		return new Items(new TreeMap<>(stored), stored);
	}

	/** A quantity only grows, so it also serves as the version that fences its row. */
	private void save(String customer, Items items) {
		items.wanted().forEach((product, quantity) -> {
			Integer stored = items.stored().put(product, quantity);
			if (stored == null) {
				this.jdbc.sql("INSERT INTO cart_item VALUES (?, ?, ?)").params(customer, product, quantity).update();
			}
			else if (!stored.equals(quantity)) {
				update(customer, product, quantity, stored);
			}
		});
	}

	private void update(String customer, String product, int quantity, int stored) {
		int updated = this.jdbc
			.sql("UPDATE cart_item SET quantity = ? WHERE customer = ? AND product = ? AND quantity = ?")
			.params(quantity, customer, product, stored)
			.update();
		if (updated == 0) {
			throw new OptimisticLockingFailureException("Another instance has changed the cart");
		}
	}

	/** The quantity of each product in a cart, and in its rows. */
	private record Items(Map<String, Integer> wanted, Map<String, Integer> stored) {

	}

}
