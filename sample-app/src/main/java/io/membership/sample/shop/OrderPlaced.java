package io.membership.sample.shop;

import io.membership.spring.boot.event.ClusterEvent;

/**
 * A cluster event that the storefront publishes for each order.
 *
 * @param product the product's name
 * @param price the price in cents
 */
@ClusterEvent("order-placed")
public record OrderPlaced(String product, int price) {

}
