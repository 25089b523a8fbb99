package io.membership.sample.shop;

/**
 * One version of a product's row. Updates can reach a browser in any order, so the
 * browser keeps the one with the highest version.
 *
 * @param name the product's name
 * @param price the price in cents
 * @param stock the number of items in stock
 * @param version a number that each change of the row increments
 * @param reportedBy the inventory instance that read the row
 */
public record ProductUpdate(String name, int price, int stock, long version, String reportedBy) {

	/** The topic on which inventory instances publish updates. */
	public static final String TOPIC = "product-updates";

}
