/**
 * The types that both services of the shop share.
 */
@NullMarked
package io.membership.sample.shop;

import org.jspecify.annotations.NullMarked;
