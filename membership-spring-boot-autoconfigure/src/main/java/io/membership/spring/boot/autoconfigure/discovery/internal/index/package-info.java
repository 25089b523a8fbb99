/**
 * The in-memory index of service instances, which is kept in sync with the member list.
 * This is the lowest layer of service discovery, and it reports changes to higher layers
 * through {@code ServiceChangeListener}. Not API.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.discovery.internal.index;

import org.jspecify.annotations.NullMarked;
