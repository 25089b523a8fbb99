/**
 * Sends evictions to the other instances, and applies theirs.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.cache.internal.replication;

import org.jspecify.annotations.NullMarked;
