/**
 * Internal utilities that are independent of the protocol, such as backoff, rate limits
 * and compact collections. Applications must not use this package.
 */
@NullMarked
package io.membership.support;

import org.jspecify.annotations.NullMarked;
