/**
 * Auto-configuration for cluster-wide cache eviction.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.cache;

import org.jspecify.annotations.NullMarked;
