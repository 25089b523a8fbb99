/**
 * Connects the application's cache managers and annotations to the decorated caches.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.cache.internal.interception;

import org.jspecify.annotations.NullMarked;
