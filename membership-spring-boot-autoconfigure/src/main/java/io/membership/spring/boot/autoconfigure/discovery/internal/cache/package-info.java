/**
 * Evicts the instance lists that Spring Cloud LoadBalancer caches when a service changes.
 * Not API.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.discovery.internal.cache;

import org.jspecify.annotations.NullMarked;
