package io.membership.sample.shop;

/**
 * A product, as the inventory service returns it.
 *
 * @param name the product's name
 * @param price the price in cents
 * @param stock the number of items in stock
 * @param servedBy the inventory instance that answered
 */
public record Product(String name, int price, int stock, String servedBy) {

}
