/**
 * The storefront service, which takes orders and calls the inventory service by name.
 */
@NullMarked
package io.membership.sample.shop.storefront;

import org.jspecify.annotations.NullMarked;
