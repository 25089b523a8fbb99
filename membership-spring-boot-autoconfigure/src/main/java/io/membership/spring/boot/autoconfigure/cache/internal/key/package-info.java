/**
 * Encodes cache keys, and tracks which classes they contain.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.cache.internal.key;

import org.jspecify.annotations.NullMarked;
