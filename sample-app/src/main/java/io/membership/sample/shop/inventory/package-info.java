/**
 * The inventory service, which caches prices and restocks products in an exclusive job.
 */
@NullMarked
package io.membership.sample.shop.inventory;

import org.jspecify.annotations.NullMarked;
