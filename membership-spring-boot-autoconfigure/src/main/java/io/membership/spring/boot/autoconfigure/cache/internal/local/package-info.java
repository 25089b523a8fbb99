/**
 * Decorates the caches of this instance, and removes their entries.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.cache.internal.local;

import org.jspecify.annotations.NullMarked;
